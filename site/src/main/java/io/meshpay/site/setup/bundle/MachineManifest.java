package io.meshpay.site.setup.bundle;

import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.site.health.SiteServices;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code machine.json}: what one machine of a site runs, and how it reaches the
 * others. The constructors check every value that an installation writes into system files.
 *
 * @param name this machine's name, which is one of {@code machines}
 * @param accessPoint null if no visitors connect to this machine's network interfaces
 * @param backup null except on the gateway's machine
 * @param files the other files of the bundle
 */
public record MachineManifest(
    Site site,
    String name,
    List<Machine> machines,
    Network network,
    @Nullable AccessPoint accessPoint,
    @Nullable Backup backup,
    List<Entry> files) {
  public static final String FILE = "machine.json";
  public static final String REFUND_HOST = "refund-host";

  /** The file with the mesh's SAE password, beside the manifest; only on a mesh. */
  public static final String MESH_PASSWORD_FILE = "mesh.password";

  /** The file with the key that authenticates the guard against a second installation. */
  public static final String WITNESS_KEY_FILE = "witness.key";

  public static final String MACHINE_NAME = "[a-z0-9][a-z0-9-]{0,31}";

  /** A subset of what dev_valid_name (Linux, net/core/dev.c) accepts. */
  public static final String INTERFACE_NAME = "[A-Za-z0-9][A-Za-z0-9_.-]{0,14}";

  /** An absolute path without components that start with a dot. */
  public static final String ABSOLUTE_PATH = "(?=.{2,200}$)(/[\\w-][\\w.-]*)+";

  private static final String IPV4 = "\\d{1,3}(\\.\\d{1,3}){3}";
  private static final String ONE_LINE = "\\P{Cc}{1,64}";
  private static final int BYTES_MAX = 1 << 20;

  /** Version 2 only keeps release 1.0.0 from installing settings that its services would refuse. */
  private static final VersionedJson<MachineManifest> JSON =
      new VersionedJson<>(MachineManifest.class, 2);

  /** What a machine does. */
  public enum Role {
    AUTHORITY,
    GATEWAY,
    /** Its web node also serves the cash desk and the console. */
    DESK,
    /** It runs a web node. */
    ACCESS_POINT
  }

  /** How the machines are connected. */
  public enum Link {
    MESH,
    CABLE,
    /** All services run on one computer. */
    LOOPBACK
  }

  /** What an installation does with a file that already exists. */
  public enum Policy {
    REPLACE,
    /** It is kept: the file is a key, or the running service changes it. */
    ONCE
  }

  /**
   * What all machines have in common.
   *
   * @param id 32 random hexadecimal digits that tell this site from any other
   * @param url the origin that phones open
   * @param country the ISO 3166 code, which determines the legal channels
   * @param isFaultTolerant whether payments continue when any one authority's machine fails
   */
  public record Site(String id, String name, String url, String country, boolean isFaultTolerant) {
    public Site {
      require("site id", id, "[0-9a-f]{32}");
      require("site name", name, ONE_LINE);
      require("URL", url, "https?://[a-z0-9.-]+(:\\d{1,5})?");
      require("country", country, "[A-Z]{2}");
    }
  }

  /**
   * A machine of the site.
   *
   * @param address its fixed IPv4 address on the network between the machines
   */
  public record Machine(String name, String address, List<Role> roles, List<Service> services) {
    public Machine {
      require("machine name", name, MACHINE_NAME);
      require("address", address, IPV4);
      roles = List.copyOf(roles);
      services = List.copyOf(services);
    }

    public boolean has(Role role) {
      return roles.contains(role);
    }

    /** Returns its entries of {@link SiteServices}. */
    public List<SiteServices.Service> monitoredServices() {
      return services.stream().map(this::monitored).toList();
    }

    private SiteServices.Service monitored(Service service) {
      SiteServices.Role role =
          switch (service.command()) {
            case "authority" -> SiteServices.Role.AUTHORITY;
            case "gateway" -> SiteServices.Role.GATEWAY;
            default -> has(Role.DESK) ? SiteServices.Role.DESK : SiteServices.Role.WEB;
          };
      return new SiteServices.Service(
          name, role, service.directory(), URI.create(service.statusUrl()));
    }

    public List<Service> servicesExcept(String command) {
      return services.stream().filter(each -> !each.command().equals(command)).toList();
    }

    /** Returns the first service with this {@linkplain Service#command command}. */
    public Optional<Service> service(String command) {
      return services.stream().filter(each -> each.command().equals(command)).findFirst();
    }
  }

  /**
   * A process of a machine.
   *
   * @param directory its directory, which is also the instance name of its unit
   * @param statusUrl the origin of its {@code /status} and {@code /ready} pages
   */
  public record Service(String directory, String statusUrl) {
    public Service {
      require("service directory", directory, "(authority|gateway|web)-[1-9]\\d{0,2}");
      require("status URL", statusUrl, "https?://" + IPV4 + ":\\d{1,5}");
    }

    /** Returns {@code authority}, {@code gateway} or {@code web}. */
    public String command() {
      return directory.substring(0, directory.indexOf('-'));
    }

    /** Returns the path of its settings, relative to the manifest. */
    public String settingsFile() {
      return directory + "/" + command() + ".toml";
    }

    /** Returns a gateway's wallet, given the manifest's directory. */
    public Path wallet(Path data) {
      return data.resolve(directory).resolve(CommitteeLayout.GATEWAY_WALLET);
    }

    public Path committeeFile(Path data) {
      return new CommitteeLayout(data.resolve(directory)).committee();
    }

    /** Reads the newest committee that the service knows, given the manifest's directory. */
    public Committee readCommittee(Path data) throws IOException {
      try {
        return CommitteeFiles.readCommittee(committeeFile(data));
      } catch (OperatorException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  /**
   * The network between the machines.
   *
   * @param networkInterface this machine's mesh radio or cable port; null on loopback
   * @param prefixLength the length of the network prefix of the machines' addresses
   * @param mesh null unless the link is a mesh
   */
  public record Network(
      Link link, @Nullable String networkInterface, int prefixLength, @Nullable Mesh mesh) {
    public Network {
      if (Objects.requireNonNull(link, "link") != Link.LOOPBACK) {
        require("interface", networkInterface, INTERFACE_NAME);
      }
      if ((link == Link.MESH) != (mesh != null)) {
        throw new IllegalArgumentException("the mesh settings do not match the link " + link);
      }
    }

    /** Returns the options that a command needs to reach the authorities. */
    public List<String> commandOptions() {
      return link == Link.MESH
          ? List.of("--interface", Objects.requireNonNull(networkInterface))
          : List.of();
    }
  }

  /** The arguments of {@code meshpay mesh join}. */
  public record Mesh(String id, int channel) {
    public Mesh {
      require("mesh id", id, MACHINE_NAME);
    }
  }

  /**
   * The visitors' network, with DHCP and DNS.
   *
   * @param address where the web node listens
   * @param channel a 2.4 GHz channel; null if the interface is a cable to separate access points
   */
  public record AccessPoint(
      String networkInterface,
      String address,
      int prefixLength,
      String ssid,
      @Nullable Integer channel) {
    public AccessPoint {
      require("interface", networkInterface, INTERFACE_NAME);
      require("address", address, IPV4);
      require("SSID", ssid, ONE_LINE);
    }
  }

  /**
   * The backup schedule of the gateway's machine.
   *
   * @param place an absolute directory, or a disk as {@code /dev/disk/by-label/LABEL}
   * @param keep the number of backups to keep
   */
  public record Backup(String place, int everyMinutes, int keep) {
    public Backup {
      require("backup place", place, ABSOLUTE_PATH);
      if (everyMinutes < 1 || keep < 1) {
        throw new IllegalArgumentException("the backup's interval and count must be positive");
      }
    }
  }

  /**
   * A file of the bundle.
   *
   * @param path relative to the manifest, at most one directory deep
   */
  public record Entry(String path, Policy policy, String sha256) {
    public Entry {
      require("path", path, "(\\w[\\w-]*/)?\\w[\\w.-]*");
      Objects.requireNonNull(policy, "policy");
      require("checksum", sha256, "[0-9a-f]{64}");
    }
  }

  public MachineManifest {
    Objects.requireNonNull(site, "site");
    Objects.requireNonNull(network, "network");
    machines = List.copyOf(machines);
    files = List.copyOf(files);
    if (machines.stream().filter(each -> each.name().equals(name)).count() != 1) {
      throw new IllegalArgumentException("the machine " + name + " is not listed exactly once");
    }
  }

  /** Reads the manifest of an installed or unpacked bundle. */
  public static MachineManifest read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    return parse(InputFile.readWhole(file, BYTES_MAX), file.toString());
  }

  /**
   * Reads the witness key of an installed or unpacked bundle. Its form is checked, because anyone
   * could derive the same TLS key from an empty or zeroed file.
   */
  public static byte[] readWitnessKey(Path directory) throws IOException {
    Path file = directory.resolve(WITNESS_KEY_FILE);
    byte[] key = InputFile.readWhole(file, BYTES_MAX);
    if (!new String(key, StandardCharsets.US_ASCII).matches("[0-9a-f]{64}\\s*")) {
      throw new IOException(file + " is damaged; delete it and install the bundle again");
    }
    return key;
  }

  public static MachineManifest parse(byte[] json, String source) throws IOException {
    return JSON.parse(json, source);
  }

  public byte[] toJson() {
    return JSON.write(this);
  }

  /** Returns this machine. */
  public Machine machine() {
    return machines.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  /** Returns the machine of each authority, by the authority's name in the committee. */
  public Map<String, String> authorities() {
    Map<String, String> authorities = new LinkedHashMap<>();
    for (Machine machine : machines) {
      // A refund host runs several.
      machine.services().stream()
          .filter(each -> each.command().equals("authority"))
          .forEach(each -> authorities.put(each.directory(), machine.name()));
    }
    return authorities;
  }

  /** Returns the names of a committee's members, to compare with {@link #authorities}. */
  public static Set<String> namesOf(Committee committee) {
    return committee.members().stream().map(AuthorityMember::name).collect(Collectors.toSet());
  }

  /** Returns whether the bundle has this file. */
  public boolean hasFile(String path) {
    return files.stream().anyMatch(each -> each.path().equals(path));
  }

  /** A machine of the event may have the same name, but a bundle's manifest lists files. */
  public boolean describesRefundHost() {
    return name.equals(REFUND_HOST) && files.isEmpty();
  }

  MachineManifest withFiles(List<Entry> entries) {
    return new MachineManifest(site, name, machines, network, accessPoint, backup, entries);
  }

  private static void require(String what, @Nullable String value, String pattern) {
    if (value == null || !value.matches(pattern)) {
      throw new IllegalArgumentException("invalid " + what + ": " + value);
    }
  }
}
