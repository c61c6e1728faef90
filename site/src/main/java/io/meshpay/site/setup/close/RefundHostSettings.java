package io.meshpay.site.setup.close;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Rewrites the settings of services from several machines for one host. Only the web node's pages
 * are reachable from outside.
 *
 * @param root the directory that holds the services' directories
 * @param committee the newest committee that any of them knows
 * @param firstPort the port for withdrawals; the authorities get the following ones
 */
record RefundHostSettings(Path root, Committee committee, int firstPort) {
  static final String LOOPBACK = "127.0.0.1";

  /** Returns the newest committee in the services' directories. */
  static Committee newestCommittee(Path root, List<Service> services) throws OperatorException {
    Committee newest = null;
    for (Service service : services) {
      Committee known = CommitteeFiles.readCommittee(service.committeeFile(root));
      if (newest == null || known.epoch() > newest.epoch()) {
        newest = known;
      }
    }
    return Objects.requireNonNull(newest, "a site has services");
  }

  /** Rewrites a service's settings, and returns it with its new status address. */
  Service rewrite(Service service) throws IOException, OperatorException {
    DurableFiles.replace(service.committeeFile(root), CommitteeJson.write(onLoopback()));
    Path file = root.resolve(service.settingsFile());
    int statusPort =
        switch (service.command()) {
          case "authority" -> rewriteAuthority(file);
          case "gateway" -> rewriteGateway(file);
          default -> rewriteWebNode(file);
        };
    return new Service(service.directory(), "http://" + LOOPBACK + ":" + statusPort);
  }

  private Committee onLoopback() {
    List<AuthorityMember> members = new ArrayList<>();
    for (AuthorityMember each : committee.members()) {
      members.add(
          new AuthorityMember(
              each.name(), each.key(), endpointOf(each.name()), each.votingPower()));
    }
    List<GatewayMember> gateways = new ArrayList<>();
    for (GatewayMember each : committee.gateways()) {
      gateways.add(new GatewayMember(each.name(), each.key(), new Endpoint(LOOPBACK, firstPort)));
    }
    return committee.withEndpointsOf(members, gateways);
  }

  /** Each authority gets two ports: one for the mesh protocol, and one for its status pages. */
  private Endpoint endpointOf(String authority) {
    int index = committee.members().stream().map(AuthorityMember::name).toList().indexOf(authority);
    return new Endpoint(LOOPBACK, firstPort + 1 + 2 * index);
  }

  private int rewriteAuthority(Path file) throws IOException, OperatorException {
    AuthorityConfig old = AuthorityConfig.read(file);
    Endpoint endpoint = endpointOf(old.name());
    AuthorityAddresses place =
        new AuthorityAddresses(endpoint, LOOPBACK, LOOPBACK, endpoint.port() + 1, null);
    AuthorityConfig moved =
        new AuthorityConfig(
            old.name(),
            old.committee(),
            old.genesis(),
            old.key(),
            old.data(),
            AuthorityTuning.DEFAULT.mesh(place),
            AuthorityTuning.DEFAULT.http(LOOPBACK, place.httpPort()),
            old.journal(),
            old.limits(),
            old.verifier());
    DurableFiles.replace(file, moved.toToml(directoryOf(file)));
    return place.httpPort();
  }

  private static int rewriteGateway(Path file) throws IOException, OperatorException {
    GatewayConfig old = GatewayConfig.read(file);
    GatewayConfig.Http http = old.http();
    GatewayConfig moved =
        new GatewayConfig(
            old.wallet(),
            old.committee(),
            old.passphraseFile(),
            old.books(),
            new GatewayConfig.Http(
                LOOPBACK, http.port(), http.tokenFile(), http.scopedTokenFiles(), null),
            new GatewayConfig.Mesh(null, old.mesh().transport(), null),
            old.site());
    DurableFiles.replace(file, moved.toToml(directoryOf(file)));
    ClosingLedger ledger = ClosingLedger.of(file);
    if (ledger != null) {
      ledger.detach();
    }
    return http.port();
  }

  private static int rewriteWebNode(Path file) throws IOException, OperatorException {
    WebConfig old = WebConfig.read(file);
    WebConfig.Desk desk = old.desk();
    // A node without a certificate is a trial on one computer, and stays there.
    WebConfig.Listener pages =
        old.tls() == null ? old.http() : new WebConfig.Listener("0.0.0.0", old.http().port());
    WebConfig moved =
        new WebConfig(
            old.directory(),
            old.name(),
            old.committee(),
            old.url(),
            old.isDemo(),
            pages,
            old.proxies(),
            // Certbot needs port 80 to renew the certificate.
            /* redirectPort= */ null,
            old.tls(),
            new WebConfig.Listener(LOOPBACK, old.status().port()),
            new WebConfig.Mesh(old.mesh().transport(), null, old.mesh().key()),
            old.limits(),
            old.reads(),
            desk == null
                ? null
                : new WebConfig.Desk(
                    desk.gateway(),
                    desk.tokenFile(),
                    desk.balanceCap(),
                    desk.largeTopUp(),
                    desk.console(),
                    desk.certificate(),
                    /* staff= */ null),
            old.gateway(),
            /* isRefundsOnly= */ true);
    DurableFiles.replace(file, moved.toToml());
    return old.status().port();
  }

  private static Path directoryOf(Path file) {
    return file.toAbsolutePath().resolveSibling(".").normalize();
  }
}
