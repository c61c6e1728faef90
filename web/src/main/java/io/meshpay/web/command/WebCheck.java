package io.meshpay.web.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.command.Finding;
import io.meshpay.mesh.security.NullKey;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.config.WebSubcommand;
import io.meshpay.web.server.Pages;
import io.meshpay.web.site.WebNodeSiteProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code meshpay web check} command, which reports what would keep phones from paying. */
@Command(
    name = "check",
    description = {
      "Check a web node's name, certificate, privacy and connections, without changing anything.",
      "Safe to use while the node is running."
    },
    footer = {
      "",
      "Exit codes: 0 no errors (possibly warnings), 1 a check failed, 2 invalid usage or settings."
    })
public final class WebCheck extends WebSubcommand {
  private static final int TIMEOUT_SECONDS_MAX = 3_600;

  @Option(
      names = "--roots",
      paramLabel = "FILE",
      description =
          "PEM file of the root certificates that the phones trust (default: the public roots of"
              + " the Java runtime).")
  private @Nullable Path roots;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "5",
      description = "How long to wait for the authorities (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  @Override
  protected int run(WebConfig config, Output output)
      throws CommandFailure, IOException, OperatorException {
    if (timeoutSeconds < 1 || timeoutSeconds > TIMEOUT_SECONDS_MAX) {
      throw CommandFailure.usage("--timeout must be 1 to " + TIMEOUT_SECONDS_MAX);
    }
    Committee committee = CommitteeFiles.readCommittee(config.committee());
    ReachabilityCheck network =
        new ReachabilityCheck(config, committee, Duration.ofSeconds(timeoutSeconds));
    List<Finding> findings = new ArrayList<>();
    findings.add(pages());
    findings.add(network.name());
    findings.addAll(TlsCertificateCheck.run(config, roots, Instant.now()));
    findings.addAll(secrets(config));
    findings.add(privacy(config));
    findings.add(network.authorities());
    findings.addAll(network.withdrawals());
    if (config.gateway() != null) {
      findings.add(WebNodeSiteProvider.load().checkTills(config));
    }
    findings.add(
        config.desk() == null
            ? Finding.ok("desk", "off, because [desk] is not set")
            : WebNodeSiteProvider.load().checkDesk(config, committee));
    boolean hasErrors = findings.stream().anyMatch(each -> each.result() == Finding.Result.ERROR);
    Finding.print(
        findings,
        Output.object().put("status", hasErrors ? "failed" : "passed"),
        hasErrors ? "Fix the errors before you open the site." : "No errors found.",
        output);
    return hasErrors ? ExitCode.REFUSED : ExitCode.DONE;
  }

  /** Returns the findings about a node's own files and its desk, which no other machine can see. */
  public static List<Finding> localFindings(WebConfig config, @Nullable Path roots)
      throws IOException, OperatorException {
    List<Finding> findings = new ArrayList<>(TlsCertificateCheck.run(config, roots, Instant.now()));
    findings.addAll(secrets(config));
    findings.add(privacy(config));
    if (config.desk() != null) {
      Committee committee = CommitteeFiles.readCommittee(config.committee());
      findings.add(WebNodeSiteProvider.load().checkDesk(config, committee));
    }
    return findings;
  }

  private static Finding pages() throws IOException {
    try {
      var _ = Pages.load(WebCheck.class.getClassLoader());
      return Finding.ok("pages", "this build includes them");
    } catch (OperatorException e) {
      return Finding.error("pages", FailureText.describe(e));
    }
  }

  private static List<Finding> secrets(WebConfig config) {
    try {
      var _ = config.checkSecrets();
      return List.of();
    } catch (OperatorException e) {
      return List.of(Finding.error("secrets", FailureText.describe(e)));
    }
  }

  static Finding privacy(WebConfig config) throws OperatorException {
    if (config.reads() != WebConfig.Reads.OWNER) {
      return Finding.warning(
          "privacy",
          "every phone can read every account's balance and payments, because privacy.reads is \"public\"");
    }
    return NullKey.isAcceptedBy(config.readMeshKeys())
        ? Finding.warning(
            "privacy",
            "phones read only their own accounts here, but without a mesh key, anyone who reaches an"
                + " authority's port can read all accounts; keep those ports off the visitors'"
                + " network, or add a mesh key (see \"meshpay mesh key --help\")")
        : Finding.ok(
            "privacy",
            "phones read only their own accounts; operators and holders of the mesh key see all");
  }
}
