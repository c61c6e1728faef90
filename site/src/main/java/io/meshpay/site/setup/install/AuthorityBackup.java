package io.meshpay.site.setup.install;

import io.meshpay.authority.command.BackupSuccession;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.node.run.OperatorException;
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
    List<AuthorityConfig> configs = new ArrayList<>();
    for (Service service : manifest.machine().services()) {
      if (service.command().equals("authority")
          && Files.exists(data.resolve(service.settingsFile()))) {
        configs.add(AuthorityConfig.read(data.resolve(service.settingsFile())));
      }
    }
    Path root = Files.createDirectory(work.resolve(DIRECTORY));
    Files.writeString(root.resolve(TIME), now.toString());
    for (AuthorityConfig member : BackupSuccession.backUp(configs, root.resolve(DATA))) {
      Path copy = Files.createDirectory(root.resolve(member.name()));
      for (Path file : LinuxHost.list(data.resolve(member.name()))) {
        if (Files.isRegularFile(file) && !SiteBackup.isExcluded(file)) {
          Files.copy(file, copy.resolve(file.getFileName()));
        }
      }
    }
    Map<String, Path> files = new TreeMap<>();
    try (Stream<Path> tree = Files.walk(root)) {
      tree.filter(Files::isRegularFile)
          .forEach(each -> files.put(work.relativize(each).toString(), each));
    }
    files.keySet().removeIf(path -> !BackupArchive.ZIP.accepts(path));
    return files;
  }
}
