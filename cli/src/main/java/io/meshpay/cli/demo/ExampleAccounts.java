package io.meshpay.cli.demo;

import io.meshpay.cli.web.WebCommand;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.gateway.command.GatewayCommand;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.setup.build.Logins;
import io.meshpay.site.setup.plan.TrialSite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A funded wallet, a loaded card and a stall with its own key, whose links scripts read from the
 * demo's output. Released scripts depend on the number, order and indentation of the links.
 */
final class ExampleAccounts {
  private static final String BALANCE = "100.00";

  /** A browser wallet's key, which reaches the page in the fragment of a link. */
  private record BrowserKey(String seed, String address) {
    static BrowserKey generate() {
      byte[] seed = new byte[SigningKey.SEED_BYTES];
      new SecureRandom().nextBytes(seed);
      return new BrowserKey(
          Base64.getUrlEncoder().withoutPadding().encodeToString(seed),
          Address.format(SigningKey.fromSeed(seed).publicKey()));
    }
  }

  private final BrowserKey visitor = BrowserKey.generate();
  private final BrowserKey stall = BrowserKey.generate();
  private final CardCode card;

  /** Credits the wallet and the card, and names the stall. The gateway must not run yet. */
  ExampleAccounts(CommitteeLayout files, CustodialKeys keys) throws IOException {
    card = CardCode.random(keys);
    for (String address : List.of(visitor.address(), Address.format(card.account()))) {
      call(files.gatewayConfig(1), "gateway", "credit", "--to", address, "--amount", BALANCE);
    }
    call(
        files.webConfig(1),
        "web",
        "stall",
        "--address",
        stall.address(),
        "--name",
        "Coffee Stall",
        "--wallet",
        files.gatewayWallet(1).toString());
  }

  /** Runs a command in this process. */
  private static void call(Path config, String... words) throws IOException {
    String[] arguments =
        Stream.concat(Stream.of(words), Stream.of("--json", "--config=" + config))
            .toArray(String[]::new);
    StringWriter errors = new StringWriter();
    int exitCode =
        new CommandLine(CommandSpec.create())
            .addSubcommand(new GatewayCommand())
            .addSubcommand(new WebCommand())
            .setOut(new PrintWriter(Writer.nullWriter()))
            .setErr(new PrintWriter(errors))
            .execute(arguments);
    if (exitCode != 0) {
      throw new IOException(
          "\"meshpay %s %s\" failed: %s".formatted(words[0], words[1], errors.toString().strip()));
    }
  }

  /** Returns the text with the links. */
  String links(String origin, Logins logins) {
    String balance = BALANCE + " " + LocalCommittee.TOKEN.symbol();
    ExampleSite.ExampleStall bar = ExampleSite.STALLS.getFirst();
    Logins.Credential till = logins.till(bar.id(), 1);
    return link("Till (Coffee Stall)", origin + "/till#restore=" + stall.seed())
        + link("Wallet (" + balance + ")", origin + "/#restore=" + visitor.seed())
        + link("Cash desk", origin + "/desk#login=" + logins.cashier(TrialSite.CASHIER).code())
        + link(
            "Organiser's console",
            origin + "/console#login=" + logins.organiser(TrialSite.ORGANISER).code())
        + link(
            "Till with products (%s, PIN %s)".formatted(bar.name(), till.pin()),
            origin + "/till#login=" + till.code())
        + link(
            "Card (%s, code on its stub %s)".formatted(balance, card.stubCode()),
            card.link(origin));
  }

  private static String link(String title, String link) {
    return "%s:%n  %s%n%n".formatted(title, link);
  }
}
