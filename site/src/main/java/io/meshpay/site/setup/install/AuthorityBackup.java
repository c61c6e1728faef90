package io.meshpay.site.setup.install;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataBackup;
import io.meshpay.authority.epoch.BackupSuccession;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The part of a site backup that an {@link AuthorityRestore} needs: each authority's key and
 * settings, and the data of the one with the longest journal. That is the whole journal, because a
 * wallet on a new phone cannot pay without its history.
 */
final class AuthorityBackup {
  static final String DIRECTORY = "authorities";
  static final String DATA = "data";
  static final String TIME = "time";

  private AuthorityBackup() {}

  /** Returns whether the loss of this machine is the loss of the whole committee. */
  static boolean isNeeded(MachineManifest manifest) {
    return manifest.authorities().values().stream().allMatch(manifest.name()::equals);
  }

  /** Copies the running authorities, and returns the files by their paths in the archive. */
  static Map<String, Path> take(Path data, MachineManifest manifest, Path work, Instant now)
      throws IOException, OperatorException {
    Committee newest = null;
    List<AuthorityConfig> configs = new ArrayList<>();
    for (Service service : manifest.machine().services()) {
      if (service.command().equals("authority")
          && Files.exists(data.resolve(service.settingsFile()))) {
        configs.add(AuthorityConfig.read(data.resolve(service.settingsFile())));
        Committee known = EpochStore.read(configs.getLast()).newest();
        newest = newest == null || known.epoch() > newest.epoch() ? known : newest;
      }
    }
    if (newest == null) {
      throw new IOException("no authority is installed");
    }
    Path root = Files.createDirectory(work.resolve(DIRECTORY));
    Files.writeString(root.resolve(TIME), now.toString());
    TreeMap<Long, AuthorityConfig> byPosition = new TreeMap<>();
    for (AuthorityConfig config : configs) {
      if (MachineManifest.namesOf(newest).contains(config.name())) {
        byPosition.put(BackupSuccession.position(config, newest), config);
        Path copy = Files.createDirectory(root.resolve(config.name()));
        for (Path file : LinuxHost.list(data.resolve(config.name()))) {
          if (Files.isRegularFile(file) && !SiteBackup.isExcluded(file)) {
            Files.copy(file, copy.resolve(file.getFileName()));
          }
        }
      }
    }
    if (byPosition.isEmpty()) {
      throw new IOException("no member of the committee is on this machine");
    }
    var _ = DataBackup.update(byPosition.lastEntry().getValue().data(), root.resolve(DATA), newest);
    Map<String, Path> files = new TreeMap<>();
    try (Stream<Path> tree = Files.walk(root)) {
      tree.filter(Files::isRegularFile)
          .forEach(each -> files.put(work.relativize(each).toString(), each));
    }
    files.keySet().removeIf(path -> !BackupArchive.ZIP.accepts(path));
    return files;
  }
}
