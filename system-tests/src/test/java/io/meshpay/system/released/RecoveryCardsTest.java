package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.request.QrCode;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletView;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.FilePermissions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

final class RecoveryCardsTest {
  @TempDir private Path directory;

  @Test
  void exportsTheWalletsOfAReleasedListButNeverAGatewaysOrADamagedOne() throws Exception {
    try (ZipInputStream zip =
        new ZipInputStream(
            Objects.requireNonNull(
                getClass().getResourceAsStream("/released/0.0.2/committee.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        PrivateFiles.update(directory.resolve(entry.getName()), zip.readAllBytes());
      }
    }
    Path net = directory.resolve("net");
    Files.writeString(net.resolve("web.toml"), "name = 'Fair'\ncommittee = 'committee.json'\n");
    PrivateFiles.update(net.resolve("visitors/damaged.wallet"), new byte[] {'{'});
    Path sheet = directory.resolve("cards.html");
    String[] command = {
      "web",
      "recovery-cards",
      "--config=" + net.resolve("web.toml"),
      "--out=" + sheet,
      net.resolve("visitors").toString(),
      net.resolve("gateway-1/gateway.wallet").toString(),
      net.resolve("wallets/0004.wallet").toString(),
      net.resolve("missing.wallet").toString()
    };

    JsonNode result = CommandRun.runJson(1, command);
    assertEquals(2, result.path("cards").size());
    assertTrue(result.at("/problems/1").asString().contains("gateway's wallet"), result::toString);
    assertTrue(result.at("/problems/2").asString().contains("unfinished"), result::toString);
    String html = Files.readString(sheet);
    for (JsonNode card : result.path("cards")) {
      String link = card.path("link").asString();
      byte[] seed = Base64.getUrlDecoder().decode(link.replaceFirst(".*/#restore=", ""));
      WalletView wallet =
          Wallet.view(new DiskWalletStorage(Path.of(card.path("wallet").asString())));
      assertEquals(wallet.account(), SigningKey.fromSeed(seed).publicKey());
      assertTrue(wallet.isExported());
      assertTrue(html.contains(QrCode.of(link).svg()));
    }
    assertFalse(
        Wallet.view(new DiskWalletStorage(net.resolve("wallets/0004.wallet"))).isExported());
    assertTrue(html.contains(">visitor-one<"));
    assertFalse(FilePermissions.isOpenToOthers(sheet));
    assertEquals("EXISTS", CommandRun.runJson(2, command).path("code").asString());
    assertEquals(html, Files.readString(sheet));
  }
}
