package io.meshpay.site.setup.install;

import io.meshpay.command.file.PrivateFiles;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.witness.WitnessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Records that the machine has been compared with its backups since it booted. A payout leaves no
 * trace on the mesh, so without that comparison an old disk image could make it again.
 *
 * <p>The record is the kernel's boot id (random(4)), so the one in an image is void. A ledger with
 * a log needs none, and nor does a trial in an unpacked bundle.
 *
 * @param gateway the gateway's directory
 */
public record RollbackClearance(Path gateway) {
  static final String FILE = "rollback-checked";
  static final String WAITING =
      "Payouts wait until this machine has been compared with its backups, because an old disk image could pay twice";

  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  /** Refuses a payout while the clearance is missing. */
  public void require() throws SiteRefusal, IOException {
    if (isMissing()) {
      throw new SiteRefusal(
          "PAYOUTS_PAUSED",
          WAITING + ". Plug in the backup disk, and run \"sudo meshpay site backup\"");
    }
  }

  boolean isMissing() throws IOException {
    return new Admission(gateway).state() == Admission.State.ADMITTED
        && !(Files.exists(file())
            && Arrays.equals(Files.readAllBytes(file()), Files.readAllBytes(BOOT_ID)))
        && WitnessGroup.read(gateway.resolveSibling("")) == null;
  }

  void grant(LinuxHost host) throws IOException {
    if (isMissing()) {
      var _ = PrivateFiles.update(file(), Files.readAllBytes(BOOT_ID));
      host.handOver(file());
    }
  }

  void revoke() throws IOException {
    Files.deleteIfExists(file());
  }

  /** Outside the gateway's directory, so that no backup has it. */
  private Path file() {
    return gateway.resolveSibling(FILE);
  }
}
