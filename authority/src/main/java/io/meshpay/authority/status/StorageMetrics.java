package io.meshpay.authority.status;

import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.maintenance.JournalScrubber;
import io.meshpay.authority.maintenance.SnapshotScheduler;
import io.meshpay.node.run.FunctionCounters;
import io.meshpay.state.journal.write.Journal;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import java.nio.file.Path;

/** Registers an authority's storage metrics: journal, disk space, snapshots and history index. */
final class StorageMetrics {
  private final MeterRegistry registry;

  StorageMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  void addJournal(Journal journal) {
    FunctionCounters.builder("meshpay.journal.bytes", journal::writtenBytes)
        .description("Bytes of records written to the journal.")
        .register(registry);
    Gauge.builder("meshpay.journal.durable.position", journal::durablePosition)
        .description("Ledger changes since genesis that have been fsynced.")
        .register(registry);
  }

  void addDirectory(Path data, Path accounts) {
    Gauge.builder("meshpay.disk.free", () -> data.toFile().getUsableSpace())
        .baseUnit(BaseUnits.BYTES)
        .description("Space available to the authority on the data directory's file system.")
        .register(registry);
    Gauge.builder("meshpay.disk.size", () -> data.toFile().getTotalSpace())
        .baseUnit(BaseUnits.BYTES)
        .description("Size of the data directory's file system.")
        .register(registry);
    Gauge.builder("meshpay.map", () -> accounts.toFile().length())
        .baseUnit(BaseUnits.BYTES)
        .description("Size of the account map file.")
        .register(registry);
  }

  void addScrubber(JournalScrubber check) {
    Gauge.builder("meshpay.journal.checked.position", check::checkedPosition)
        .description(
            "Position up to which the journal has been checked for corruption since startup.")
        .register(registry);
    FunctionCounters.builder("meshpay.journal.checks", check::passes)
        .description("Completed checks of the journal, snapshots, archives and earlier epochs.")
        .register(registry);
    Gauge.builder("meshpay.journal.damaged", () -> check.anyCorruption() == null ? 0 : 1)
        .description("1 if a journal, snapshot or archive is corrupt; /status has the details.")
        .register(registry);
    Gauge.builder("meshpay.journal.unchecked", check::uncheckedParts)
        .description(
            "Parts of the history that the last check skipped, such as an unmounted archive.")
        .register(registry);
  }

  void addSnapshots(SnapshotScheduler snapshots) {
    Gauge.builder("meshpay.snapshot.position", snapshots::lastPosition)
        .description("The journal position of the newest snapshot; 0 if there is none.")
        .register(registry);
    Gauge.builder("meshpay.snapshot.age", () -> snapshots.ageMillis() / 1e3)
        .baseUnit("seconds")
        .description(
            "Seconds since the newest snapshot or since startup; 0 if nothing has"
                + " changed since the newest snapshot.")
        .register(registry);
    FunctionCounters.builder("meshpay.snapshots", snapshots::created)
        .description("Snapshots created.")
        .register(registry);
    FunctionCounters.builder("meshpay.snapshots.failed", snapshots::failed)
        .description("Failed attempts to create a snapshot.")
        .register(registry);
  }

  void addHistory(HistoryService history) {
    Gauge.builder("meshpay.history.position", history::indexedPosition)
        .description("Journal position up to which the history is indexed.")
        .register(registry);
  }
}
