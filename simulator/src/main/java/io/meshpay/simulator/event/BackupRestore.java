package io.meshpay.simulator.event;

import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.world.Fault;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Restores a site without copies to an older backup, with or without its desk machine, once the
 * model knows where all money is. The organiser then follows the manual in any order, and the final
 * report must not say "balanced" before its figures are right again.
 */
final class BackupRestore {
  private static final String ORGANISER = "organiser";

  private final EventWorld world;
  private final SplittableRandom random;
  private final boolean isPlanned;
  private @Nullable DeskDisk backup;
  private boolean hasWrongBooking;

  BackupRestore(EventWorld world) {
    this.world = world;
    random = world.random("backup");
    isPlanned = !world.gateway.hasLog() && world.strikes(Fault.LEDGER_RESTORE, 1, random);
  }

  /** Takes the first backup, and sometimes replaces it. */
  void backUp() {
    if (isPlanned && (backup == null || SeededRandom.oneIn(4, random))) {
      backup = world.gateway.backUp();
      hasWrongBooking =
          world.bank.entries.values().stream().anyMatch(BackupRestore::isBookedWrongly);
    }
  }

  private static boolean isBookedWrongly(ModelEntry entry) {
    return (entry.bookedAs != null && entry.bookedAs != entry.meaning)
        || entry.parts.stream().anyMatch(BackupRestore::isBookedWrongly);
  }

  void run() {
    if (backup == null) {
      return;
    }
    world.gateway.restore(backup, /* isMachineLost= */ random.nextBoolean());
    var _ = world.site.changeInConsole(ORGANISER, "confirm-restore").required();
    EventAudit audit = new EventAudit(world);
    Holdings holdings = new Holdings(world);
    List<Runnable> steps = new ArrayList<>();
    steps.add(() -> world.site.query(Call.console(ORGANISER, "replay-desk")).required());
    steps.add(this::importStatements);
    steps.add(holdings::countSafe);
    world.stalls.forEach(each -> steps.add(each::reportAgain));
    world.cashiers.forEach(each -> steps.add(each::countAfterRestore));
    Collections.shuffle(steps, random);
    steps.add(holdings::countSafe);
    steps.add(holdings::writeOffAll);
    audit.checkRestoredVerdict(hasWrongBooking);
    for (Runnable each : steps) {
      each.run();
      audit.checkRestoredVerdict(hasWrongBooking);
    }
  }

  private void importStatements() {
    for (ModelAccount.Statement each : world.bank.download()) {
      String file = Base64.getEncoder().encodeToString(each.file());
      var _ =
          world.site.query(Call.console(ORGANISER, "import-statement", "file", file)).required();
    }
  }
}
