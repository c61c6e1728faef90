package io.meshpay.core.change.member;

import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The approvals in an authority's change directory. The approving command may write them while the
 * authority runs, and the authority serves them to the coordinator.
 */
public final class ApprovalFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ApprovalFiles.class);

  /** The number of plans, those with the highest serials, that an authority serves. */
  private static final int PLANS_MAX = 32;

  /**
   * The longest time until a running authority serves a stored approval. It limits the disk reads
   * that unauthenticated status queries can cause.
   */
  public static final long REFRESH_MICROS = 100_000;

  /** A plan with this authority's approval. */
  public record Approved(ChangePlan plan, Approval approval) {}

  private final ReadableDisk disk;
  private final long epoch;
  private final LongSupplier microClock;
  private final Map<String, Approved> files = new TreeMap<>();
  private long nextRefreshMicros;

  ApprovalFiles(ReadableDisk disk, long epoch, LongSupplier microClock) {
    this.disk = disk;
    this.epoch = epoch;
    this.microClock = microClock;
    nextRefreshMicros = microClock.getAsLong();
  }

  /** Stores an approval durably. Store its next private key first. */
  public static void save(Disk disk, ChangePlan plan, Approval approval) throws IOException {
    save(ChangeStorage.of(disk), plan, approval);
  }

  /** Stores an approval durably. Store its next private key first. */
  public static void save(ChangeStorage disk, ChangePlan plan, Approval approval)
      throws IOException {
    FieldWriter out = new FieldWriter();
    plan.write(out);
    approval.write(out);
    ChangeFiles.writeDocument(disk, nameOf(plan), out);
  }

  /** Returns the stored approval of a plan, or null if there is none. */
  public static @Nullable Approval find(ReadableDisk disk, ChangePlan plan) throws IOException {
    Approved approved = read(disk, nameOf(plan));
    return approved == null ? null : approved.approval;
  }

  /** Returns the readable approvals of an epoch, highest serial first. */
  public static List<Approved> list(ReadableDisk disk, long epoch) {
    return new ApprovalFiles(disk, epoch, () -> 0).list();
  }

  private static String nameOf(ChangePlan plan) {
    return ChangeFiles.name(plan.epoch(), ChangeFiles.APPROVAL + plan.digest().toHex());
  }

  private static @Nullable Approved read(ReadableDisk disk, String name) throws IOException {
    return ChangeFiles.readDocument(
        disk, name, in -> new Approved(ChangePlan.read(in), Approval.read(in)));
  }

  /** Returns this epoch's approvals, highest serial first. */
  List<Approved> list() {
    long now = microClock.getAsLong();
    if (now >= nextRefreshMicros) {
      nextRefreshMicros = now + REFRESH_MICROS;
      refresh();
    }
    return files.values().stream()
        .sorted(Comparator.comparing((Approved each) -> each.approval.plan()).reversed())
        .limit(PLANS_MAX)
        .toList();
  }

  private void refresh() {
    String prefix = ChangeFiles.name(epoch, ChangeFiles.APPROVAL);
    try {
      for (String name : disk.list()) {
        if (name.startsWith(prefix) && !ChangeFiles.isTemporary(name) && !files.containsKey(name)) {
          load(name);
        }
      }
    } catch (IOException e) {
      LOG.debug("Cannot list the approvals", e);
    }
  }

  private void load(String name) {
    try {
      Approved approved = read(disk, name);
      if (approved != null) {
        files.put(name, approved);
      }
    } catch (IOException e) {
      // The coordinator reports the approval as missing, and approving again shows the reason.
      LOG.debug("Cannot read approval {}", name, e);
    }
  }
}
