package io.meshpay.node.config;

import io.meshpay.protocol.text.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The environment variables that override one service's configuration file. A variable's name is
 * the service's prefix and the setting's path in upper snake case: {@code limits.accountsMax} of an
 * authority is {@code MESHPAY_AUTHORITY_LIMITS_ACCOUNTS_MAX}. An empty variable counts as unset.
 *
 * @param values the variables that have the prefix
 */
public record EnvironmentSettings(String prefix, Map<String, String> values) {
  public static final EnvironmentSettings NONE = new EnvironmentSettings("", Map.of());

  /** A command may read its configuration several times. */
  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  /**
   * Matches NAME=VALUE for variables that are not settings: the gateway's configuration file, and
   * what Kubernetes sets for a Service with a name such as meshpay-web ("Service", section
   * "Environment variables").
   */
  private static final Pattern NO_SETTING =
      Pattern.compile(
          "MESHPAY_GATEWAY_CONFIG=.*|\\w+_(SERVICE_(HOST|PORT)|PORT_\\d+_)\\w*=.*|\\w+_PORT=(tcp|udp|sctp)://.*");

  /**
   * Selects a service's variables.
   *
   * @param service authority, gateway or web
   */
  public static EnvironmentSettings of(String service, Map<String, String> environment) {
    String prefix = "MESHPAY_" + service.toUpperCase(Locale.ROOT) + "_";
    Map<String, String> values = new TreeMap<>();
    environment.forEach((name, value) -> {
      if (name.startsWith(prefix)
          && !value.isEmpty()
          && !NO_SETTING.matcher(name + "=" + value).matches()) {
        values.put(name, value);
      }
    });
    return new EnvironmentSettings(prefix, values);
  }

  String variable(String path) {
    return prefix + path.replaceAll("(?=[A-Z])|\\.", "_").toUpperCase(Locale.ROOT);
  }

  @Nullable String value(String path) {
    return values.isEmpty() ? null : values.get(variable(path));
  }

  /**
   * Warns about each variable that is no setting. It is not an error, because scripts use such
   * names for themselves.
   */
  void warnAboutUnknown(List<String> paths) {
    for (String name : values.keySet()) {
      List<String> known = paths.stream().map(this::variable).toList();
      if (!known.contains(name) && REPORTED.add(name)) {
        String suggestion = Spelling.nearest(name, known);
        LoggerFactory.getLogger(EnvironmentSettings.class)
            .warn(
                "ignoring the unknown environment variable {}; {}",
                name,
                suggestion == null
                    ? "see docs/reference/settings.md"
                    : "did you mean " + suggestion + "?");
      }
    }
  }

  /** Returns whether a variable's name has the prefix of any service. */
  public static boolean isForService(String name) {
    return name.matches("MESHPAY_(AUTHORITY|GATEWAY|WEB)_.*");
  }
}
