package io.meshpay.site.console;

import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.api.LoginIndex;
import io.meshpay.site.contract.LoginRequest;
import io.meshpay.site.contract.LoginRequest.ListedLogin;
import io.meshpay.site.contract.LoginRequest.LoginIds;
import io.meshpay.site.contract.LoginRequest.LoginList;
import io.meshpay.site.contract.LoginRequest.RecordRevocation;
import io.meshpay.site.contract.LoginRequest.RevokeLogin;
import io.meshpay.site.contract.LoginRequest.RevokedLogins;
import io.meshpay.site.forwarding.Forwarder;
import io.meshpay.site.forwarding.GatewayConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Decides what a console login may do, and answers the operations of {@link LoginRequest}.
 *
 * <ul>
 *   <li>The logins follow {@link OrganiserFile#NAME} without a restart.
 *   <li>The gateway is asked about a revocation before every request.
 *   <li>Without the gateway, only the node's own queries work, for every login whose revocation
 *       this process has not seen. An organiser needs Health most when the gateway is down.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class OrganiserLogins {
  /** A gateway that hangs must not hold up the node's own queries for long. */
  private static final Duration OWN_QUERY_TIMEOUT = Duration.ofSeconds(2);

  private final Path file;
  private final LoginIndex index;
  private final Forwarder gateway;
  private final Set<String> seenRevoked = ConcurrentHashMap.newKeySet();

  OrganiserLogins(Path directory, Forwarder gateway) {
    this.gateway = gateway;
    file = directory.resolve(OrganiserFile.NAME);
    index = new LoginIndex(file, this::namesByHash);
  }

  private Map<String, String> namesByHash() throws IOException {
    return OrganiserFile.read(file).stream()
        .collect(Collectors.toMap(Organiser::codeHash, Organiser::name, (first, _) -> first));
  }

  /** Returns the name that has this login code in the file, or null. It is quick. */
  @Nullable String nameOf(String code) throws IOException {
    return index.nameOf(code);
  }

  /**
   * Returns the login of a request, unless it is revoked, or is read-only and the operation is no
   * query.
   *
   * @param needsGateway false for a query that the node answers alone
   */
  Organiser authorize(String code, boolean isQuery, boolean needsGateway)
      throws ApiRefusal, IOException {
    String hash = LoginCodes.hash(code);
    Organiser login =
        OrganiserFile.read(file).stream()
            .filter(each -> each.codeHash().equals(hash))
            .findFirst()
            .orElseThrow(ApiRefusal::unauthorized);
    if (login.isReadOnly() && !isQuery) {
      throw ApiRefusal.conflict(
          "READ_ONLY", "this login can only read; ask an organiser with a full login");
    }
    try {
      learnRevocations(
          login, List.of(login), needsGateway ? GatewayConnection.TIMEOUT : OWN_QUERY_TIMEOUT);
    } catch (IOException e) {
      if (needsGateway) {
        throw e;
      }
    }
    if (seenRevoked.contains(login.id())) {
      throw ApiRefusal.unauthorized();
    }
    return login;
  }

  LoginList list(Organiser caller) throws ApiRefusal, IOException {
    List<Organiser> all = OrganiserFile.read(file);
    learnRevocations(caller, all, GatewayConnection.TIMEOUT);
    return new LoginList(
        all.stream()
            .map(each ->
                new ListedLogin(
                    each.id(), each.name(), each.isReadOnly(), seenRevoked.contains(each.id())))
            .toList());
  }

  Request.Done revoke(Organiser caller, RevokeLogin request) throws ApiRefusal, IOException {
    List<Organiser> all = OrganiserFile.read(file);
    Organiser revoked =
        all.stream()
            .filter(each -> each.id().equals(request.id()))
            .findFirst()
            .orElseThrow(
                () -> ApiRefusal.conflict("UNKNOWN_LOGIN", "this site has no login with that id"));
    List<String> fullIds =
        all.stream().filter(each -> !each.isReadOnly()).map(Organiser::id).distinct().toList();
    var _ =
        gateway.call(
            new RecordRevocation(request.key(), revoked.id(), revoked.name(), fullIds),
            caller.name(),
            GatewayConnection.TIMEOUT);
    seenRevoked.add(revoked.id());
    return new Request.Done();
  }

  private void learnRevocations(Organiser caller, List<Organiser> logins, Duration timeout)
      throws ApiRefusal, IOException {
    RevokedLogins query = new RevokedLogins(logins.stream().map(Organiser::id).toList());
    JsonNode reply = gateway.call(query, caller.name(), timeout);
    seenRevoked.addAll(SiteJson.read(reply.toString(), LoginIds.class).ids());
  }
}
