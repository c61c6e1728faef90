package io.meshpay.mesh.discovery;

import io.meshpay.protocol.committee.Committee;
import java.util.Locale;
import java.util.Set;

/** What a node does on a mesh. On the wire each is a bit, the first one the lowest. */
public enum NodeService {
  AUTHORITY,
  GATEWAY,
  CARRIER,
  CLIENT;

  static NodeService ofMember(Committee committee, int node) {
    return node < committee.members().size() ? AUTHORITY : GATEWAY;
  }

  static int toBits(Set<NodeService> services) {
    return services.stream().mapToInt(each -> 1 << each.ordinal()).sum();
  }

  boolean isIn(int bits) {
    return (bits & 1 << ordinal()) != 0;
  }

  /** In lower case, as commands print it. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
