package io.meshpay.site.voucher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.request.QrCode;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.desk.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VouchersCommandTest {
  @TempDir private Path directory;
  private TestNode node;
  private Path keys;
  private Path sheet;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode(directory);
    keys = directory.resolve("batch/vouchers.json");
    sheet = directory.resolve("batch/vouchers.html");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void anInterruptedBatchKeepsItsKeysAndIsCompletedByARepeat() throws Exception {
    List<Boolean> keysExisted = new CopyOnWriteArrayList<>();
    node.gateway.losesResponse =
        () -> {
          keysExisted.add(Files.exists(keys));
          return keysExisted.size() == 2;
        };
    assertEquals("GATEWAY_UNAVAILABLE", vouchers("3", "5").text("code"));
    assertEquals(List.of(true, true), keysExisted);
    assertFalse(Files.exists(sheet), "unfunded vouchers must not be printed");

    assertEquals("1", vouchers("3", "5.00").text("credited"));
    assertEquals("0", vouchers("3", "5").text("credited"));
    List<Voucher> saved = VoucherBatch.read(keys).vouchers();
    assertEquals(
        saved.stream().map(Voucher::address).toList(),
        node.gateway.credits.stream().map(each -> each.path("address").asString()).toList());
    String html = Files.readString(sheet);
    assertTrue(
        html.contains(QrCode.of("http://127.0.0.1:7600/#voucher=" + saved.getLast().seed()).svg()));
    assertTrue(html.contains("Fair &lt;b&gt;"));
    assertFalse(FilePermissions.isOpenToOthers(keys) || FilePermissions.isOpenToOthers(sheet));
  }

  @Test
  void aRepeatWithOtherOptionsOrDamagedKeysCreditsNothing() throws Exception {
    assertEquals(ExitCode.DONE, vouchers("2", "5").exitCode());
    String saved = Files.readString(keys);
    String printed = Files.readString(sheet);
    assertEquals("EXISTS", vouchers("3", "5").text("code"));
    assertEquals("EXISTS", vouchers("2", "6").text("code"));
    assertEquals("USAGE", vouchers("0", "5").text("code"));
    assertEquals(saved, Files.readString(keys));

    Files.writeString(
        keys,
        saved.replace(
            VoucherBatch.read(keys).vouchers().getFirst().seed(),
            Voucher.derive("other", 1).seed()));
    assertEquals("BAD_FILE", vouchers("2", "5").text("code"));
    Files.delete(keys);
    assertEquals("EXISTS", vouchers("2", "5").text("code"));
    assertEquals(printed, Files.readString(sheet));
    assertEquals(2, node.gateway.credits.size());
  }

  private TestNode.Run vouchers(String count, String amount) {
    return node.run(
        new VouchersCommand(),
        "--count",
        count,
        "--amount",
        amount,
        "--token",
        "USD",
        "--out",
        directory.resolve("batch").toString());
  }
}
