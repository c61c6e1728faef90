package io.meshpay.authority.data;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses a first start in the container image with a key that cannot remember its votes.
 *
 * <p>The marker of {@link io.meshpay.core.data.DataLossGuard} must last as long as the key. A key
 * from a secret or an image is delivered anew to each container, without the marker. A lost volume
 * would then look like a first start, and an orchestrator would start the authority on it
 * unattended.
 */
public final class ContainerKeyCheck {
  /** Set by the image's JVM arguments, which cli/packages/build.sh writes. */
  private static final String IMAGE_PROPERTY = "meshpay.image";

  private static final Set<String> EPHEMERAL = Set.of("overlay", "ramfs", "tmpfs");

  private ContainerKeyCheck() {}

  /** Passes outside the image, and in a cluster, whose other machines detect lost data. */
  public static void require(AuthorityConfig config) throws OperatorException {
    boolean isNew =
        Stream.of(DataDirectory.JOURNAL, EpochDirectories.EPOCHS)
            .noneMatch(name -> Files.exists(config.data().resolve(name)));
    if (Boolean.getBoolean(IMAGE_PROPERTY)
        && config.cluster() == null
        && isNew
        && !isPersistent(config.key())) {
      throw OperatorException.configuration(
          ("data directory %s is new, and key file %s is not on a writable volume, so nothing records"
                  + " whether the key has voted. If it never has, move it to the data's volume; see"
                  + " docs/operate/containers.md. Otherwise %s")
              .formatted(config.data(), config.key(), DataLossGuard.SEE_RECOVERY_DOC));
    }
  }

  private static boolean isPersistent(Path keyFile) throws OperatorException {
    try {
      Path key = keyFile.toRealPath();
      Path directory = Objects.requireNonNull(key.getParent());
      return Files.isWritable(key)
          && Files.isWritable(directory)
          && !EPHEMERAL.contains(Files.getFileStore(directory).type());
    } catch (IOException e) {
      throw OperatorException.configuration(FailureText.unreadable(keyFile, "key", e));
    }
  }
}
