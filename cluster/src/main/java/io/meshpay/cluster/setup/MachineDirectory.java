package io.meshpay.cluster.setup;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.ClusterSection;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.node.security.SecurityBaseline;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The self-contained directory of one machine, which the operator copies to it.
 *
 * @param folder the directory, which need not exist yet
 */
public record MachineDirectory(Path folder) {
  private static final String KEY = "authority.key";

  /** A commit costs more in a cluster, so twice as many requests should share it. */
  private static final int RING_SLOTS = 8_192;

  public Path config() {
    return folder.resolve("authority.toml");
  }

  Path key() {
    return folder.resolve(KEY);
  }

  public Path data() {
    return folder.resolve("data");
  }

  /**
   * Creates the directory with everything except its replicas and its identity.
   *
   * @param source the configuration whose settings, keys and genesis file are copied
   */
  void write(
      AuthorityConfig source,
      Committee committee,
      ClusterFile cluster,
      PinnedTls tls,
      ClusterPlan.Place place)
      throws IOException {
    AuthorityConfig config = configFor(source, place);
    ClusterSection section = Objects.requireNonNull(config.cluster());
    FileTrees.createOwnerOnly(folder);
    FileTrees.createOwnerOnly(data());
    DurableFiles.replace(config.committee(), CommitteeJson.write(committee));
    DurableFiles.replace(section.file(), cluster.toToml());
    DurableFiles.replace(config(), config.toToml(folder));
    tls.write(section.tls());
    FileTrees.copyIfExists(source.genesis(), config.genesis());
    Path meshKey = MeshKeyFile.beside(source.committee());
    if (!MeshKeyFile.isAbsent(meshKey)) {
      FileTrees.copy(meshKey, MeshKeyFile.beside(config.committee()));
    }
    FileTrees.copyIfExists(
        source.data().resolve(SecurityBaseline.FILE), data().resolve(SecurityBaseline.FILE));
    copyKeys(DurableFiles.target(source.key()).toAbsolutePath());
    DurableFiles.forceFolderOf(folder);
  }

  /** Copies the key, and the next keys of approved changes. */
  private void copyKeys(Path source) throws IOException {
    FileTrees.copy(source, key());
    String name = String.valueOf(source.getFileName());
    try (Stream<Path> siblings = Files.list(source.resolveSibling("."))) {
      for (Path file : siblings.toList()) {
        String sibling = String.valueOf(file.getFileName());
        if (sibling.startsWith(name + ".next-") && !sibling.endsWith(DurableFiles.DRAFT_SUFFIX)) {
          FileTrees.copy(file, folder.resolve(KEY + sibling.substring(name.length())));
        }
      }
    }
  }

  private AuthorityConfig configFor(AuthorityConfig source, ClusterPlan.Place place) {
    AuthorityConfig.Mesh mesh = source.mesh();
    AuthorityConfig.Limits limits = source.limits();
    return new AuthorityConfig(
        source.name(),
        folder.resolve("committee.json"),
        folder.resolve("genesis.json"),
        key(),
        data(),
        new AuthorityConfig.Mesh(
            place.clientHost(),
            null,
            place.machine().client().port(),
            mesh.transport(),
            mesh.datagramBytesMax(),
            mesh.connectionsMax(),
            mesh.idleSeconds(),
            mesh.heartbeatMillis(),
            mesh.isLedgerPublic()),
        new AuthorityConfig.Http(
            place.http().host(),
            place.http().port(),
            source.http().timings(),
            source.http().access()),
        source.journal(),
        limits.ringSlots() == AuthorityConfig.Limits.DEFAULT.ringSlots()
            ? limits.withRingSlots(RING_SLOTS)
            : limits,
        source.verifier(),
        new ClusterSection(
            folder.resolve(ClusterFile.NAME),
            place.machine().name(),
            folder.resolve("cluster.pem"),
            place.clusterHost()));
  }
}
