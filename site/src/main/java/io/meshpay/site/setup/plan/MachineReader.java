package io.meshpay.site.setup.plan;

import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.plan.SiteFile.Connection;
import io.meshpay.site.setup.plan.SiteFile.MachineEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads {@code [network]} and every {@code [[machine]]}, and checks that they make a site. */
final class MachineReader {
  private static final int MACHINES_MAX = 100;

  /** Leaves room for ten ports for each of 254 machine numbers. */
  private static final int FIRST_PORT_MAX = 62_000;

  /** The 2.4 GHz channels that do not overlap, and the 5 GHz ones without radar detection. */
  private static final String MESH_CHANNELS = "1|6|11|36|40|44|48";

  private static final Function<String, String> INTERFACE =
      Values.matching(
          MachineManifest.INTERFACE_NAME, "write a name that \"ip link\" shows, such as \"wlan0\"");

  private final Connection network;
  private final @Nullable String commonInterface;
  private final boolean hasCommonInterface;
  private final List<MachineEntry> machines = new ArrayList<>();
  private boolean areRolesComplete = true;

  MachineReader(Fields root) {
    Fields fields = root.table("network");
    network =
        new Connection(
            fields.required("link", Values.oneOf(Link.class), Link.MESH),
            fields.optional("channel", channel(MESH_CHANNELS), 1),
            fields.optional(
                "firstPort", Values.whole(1024, FIRST_PORT_MAX), AuthorityPorts.DEFAULT_BASE_PORT));
    commonInterface = fields.optional("interface", INTERFACE);
    hasCommonInterface = fields.has("interface");
    if (fields.has("firstPort") && network.link() != Link.LOOPBACK) {
      fields.reject("firstPort", "firstPort is only for link = \"loopback\"; delete it");
    }
    List<Fields> tables = root.tables("machine", "[[machine]]");
    tables.forEach(each -> machines.add(machine(each, tables.size())));
    if (machines.size() > MACHINES_MAX) {
      root.reject("machine", "list at most " + MACHINES_MAX + " machines");
    }
    for (Role role : List.of(Role.GATEWAY, Role.AUTHORITY)) {
      if (areRolesComplete && machines.stream().noneMatch(each -> each.has(role))) {
        root.reject(
            "machine",
            "no [[machine]] has the role \"%s\"; add it".formatted(Values.slug(role.name())));
      }
    }
  }

  Connection network() {
    return network;
  }

  List<MachineEntry> machines() {
    return List.copyOf(machines);
  }

  boolean servesPhones() {
    return machines.stream().anyMatch(each -> each.visitorInterface() != null);
  }

  private MachineEntry machine(Fields fields, int count) {
    String name =
        fields.required(
            "name",
            Values.matching(
                MachineManifest.MACHINE_NAME,
                "use at most 32 lower-case letters, digits and hyphens, such as \"north\""),
            "");
    if (!name.isEmpty() && machines.stream().anyMatch(each -> each.name().equals(name))) {
      fields.reject("name", "another machine is called " + name + "; choose another name");
    }
    String radio = fields.optional("visitorRadio", INTERFACE);
    String cable = fields.optional("visitorCable", INTERFACE);
    String own = fields.optional("interface", INTERFACE);
    MachineEntry machine =
        new MachineEntry(
            name,
            roles(fields),
            network.link() == Link.LOOPBACK ? null : own != null ? own : commonInterface,
            radio != null ? radio : cable,
            radio != null,
            fields.optional("visitorChannel", channel("1|6|11"), 0),
            fields.place("name"));
    if (network.link() != Link.LOOPBACK && !hasCommonInterface && !fields.has("interface")) {
      fields.reject("name", "name this machine's radio or cable port: interface = \"wlan0\"");
    }
    checkAccessPoint(fields, machine, count);
    return machine;
  }

  private Set<Role> roles(Fields fields) {
    Function<String, Role> parser = Values.oneOf(Role.class);
    Set<Role> roles = Set.copyOf(fields.list("roles", parser));
    if (roles.isEmpty() || roles.size() < fields.size("roles")) {
      areRolesComplete = false;
    } else if (roles.contains(Role.GATEWAY)
        && machines.stream().anyMatch(m -> m.has(Role.GATEWAY))) {
      fields.reject("roles", "a site has one gateway; delete \"gateway\" and \"desk\" here");
    } else if ((roles.contains(Role.GATEWAY) || roles.contains(Role.DESK))
        && !roles.containsAll(Set.of(Role.GATEWAY, Role.DESK, Role.ACCESS_POINT))) {
      fields.reject(
          "roles", "give \"gateway\" and \"desk\" to the same machine, with \"access-point\"");
    }
    return roles;
  }

  private void checkAccessPoint(Fields fields, MachineEntry machine, int count) {
    String key = fields.has("visitorCable") ? "visitorCable" : "visitorRadio";
    boolean isAccessPoint = machine.has(Role.ACCESS_POINT);
    String visitors = machine.visitorInterface();
    if (!fields.has(key)) {
      if (isAccessPoint && network.link() != Link.LOOPBACK) {
        fields.reject(
            "roles",
            "an access point needs its own radio or cable port; add visitorRadio = \"wlan1\" or visitorCable = \"eth1\"");
      }
    } else if (fields.has("visitorRadio") && fields.has("visitorCable")) {
      fields.reject(key, "keep either visitorRadio or visitorCable");
    } else if (!isAccessPoint && areRolesComplete) {
      fields.reject(key, "add \"access-point\" to this machine's roles, or delete this line");
    } else if (network.link() == Link.LOOPBACK && count > 1) {
      fields.reject(key, "with link = \"loopback\", phones need a site of just one [[machine]]");
    } else if (visitors != null && visitors.equals(machine.networkInterface())) {
      fields.reject(key, visitors + " already connects the machines; name a second one");
    }
    if (network.link() == Link.MESH && machine.visitorChannel() == network.meshChannel()) {
      fields.reject("visitorChannel", "the mesh uses this channel; delete this line");
    }
  }

  private static Function<String, Integer> channel(String choices) {
    return Values.matching(choices, "write one of " + choices.replace("|", ", "))
        .andThen(Integer::valueOf);
  }
}
