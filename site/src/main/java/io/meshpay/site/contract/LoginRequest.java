package io.meshpay.site.contract;

import io.meshpay.gateway.site.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The organisers' logins. The web node knows them from its {@code organisers.json}, and the gateway
 * records which of them are revoked. An {@code id} is the start of the hash of a login's code.
 */
@Request.Api("console")
public sealed interface LoginRequest {
  /** The web node describes the caller's login. */
  @Request.Query
  record Login() implements Request<OwnLogin>, LoginRequest {}

  /** The web node lists all logins. */
  @Request.Query
  record Logins() implements Request<LoginList>, LoginRequest {}

  /**
   * The web node turns this into {@link RecordRevocation}.
   *
   * <p>Refusals: {@code UNKNOWN_LOGIN}, {@code LAST_LOGIN}.
   */
  record RevokeLogin(@HexKey @Nullable String key, String id)
      implements Request<Request.Done>, LoginRequest {}

  /** Asks which of these logins are revoked. */
  @Request.Query
  @Request.Internal
  record RevokedLogins(List<String> ids) implements Request<LoginIds>, LoginRequest {}

  /**
   * Revokes a login for good.
   *
   * @param fullIds the logins that are not read-only, of which one must remain
   */
  @Request.Internal
  record RecordRevocation(
      @HexKey @Nullable String key, @HexKey String id, String name, List<String> fullIds)
      implements Request<Request.Done>, LoginRequest {}

  record OwnLogin(String organiser, boolean readOnly) {}

  record LoginList(List<ListedLogin> logins) {}

  record ListedLogin(String id, String name, boolean readOnly, boolean revoked) {}

  record LoginIds(List<String> ids) {}
}
