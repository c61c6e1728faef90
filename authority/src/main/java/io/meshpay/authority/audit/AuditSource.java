package io.meshpay.authority.audit;

import io.meshpay.authority.data.EpochDirectories;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command-line options that select the data directory, archive and committee file to audit. */
final class AuditSource {
  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Data directory of a stopped authority, or a copy of it.")
  private Path data = Path.of("");

  @Mixin private CommitteeFileOption committee;

  @Option(
      names = "--archive",
      paramLabel = "DIR",
      description = "The authority's archive directory, to include archived journal segments.")
  private @Nullable Path archive;

  @Option(
      names = "--epoch",
      paramLabel = "N",
      description = "Use only this epoch (default: all epochs; for a proof, the newest).")
  private @Nullable Long epoch;

  /** Returns the newest committee that the committee file or the directory's links lead to. */
  Committee readCommittee() throws OperatorException, IOException {
    Committee given = committee.read();
    EpochDirectories directories = new EpochDirectories(data, given.genesisEpoch());
    for (long later : EpochDirectories.laterEpochs(data).reversed()) {
      Path file = directories.folder(later).resolve(EpochDirectories.COMMITTEE);
      if (later > given.epoch() && Files.exists(file)) {
        try {
          return given.chain().merge(CommitteeFiles.readCommittee(file).chain()).current();
        } catch (InvalidLinkException e) {
          throw OperatorException.configuration(file + ": " + e.getMessage());
        }
      }
    }
    return given;
  }

  /** Returns the genesis file that {@code committee create} writes next to the committee file. */
  Path genesisBesideCommittee() {
    return committee.genesisBeside();
  }

  /** Returns the selected epochs, oldest first. There is at least one. */
  List<AuditedEpoch> epochs(Committee newest) throws OperatorException {
    EpochDirectories directories = new EpochDirectories(data, newest.genesisEpoch());
    List<AuditedEpoch> found = new ArrayList<>();
    for (Committee each : newest.chain().committees()) {
      if (directories.hasData(each.epoch())) {
        found.add(locate(directories, each, newest));
      }
    }
    if (found.isEmpty()) {
      // Opening this one reports what is wrong with the directory.
      return List.of(locate(directories, newest.chain().genesis(), newest));
    }
    Long wanted = epoch;
    List<AuditedEpoch> selected =
        found.stream()
            .filter(each -> wanted == null || each.committee().epoch() == wanted)
            .toList();
    if (selected.isEmpty()) {
      throw OperatorException.configuration(
          "data directory %s has no journal of epoch %d, only of %s"
              .formatted(
                  data, wanted, found.stream().map(each -> each.committee().epoch()).toList()));
    }
    return selected;
  }

  private AuditedEpoch locate(EpochDirectories directories, Committee each, Committee newest) {
    long number = each.epoch();
    Path archived = archive == null ? null : directories.archive(archive, number);
    // An existing archive has no directory for an epoch in which nothing was archived.
    if (archive != null
        && archived != null
        && Files.isDirectory(archive)
        && !Files.exists(archived)) {
      archived = null;
    }
    return new AuditedEpoch(
        each,
        directories.folder(number),
        archived,
        newest.chain().of(number + 1),
        Files.exists(directories.opening(number + 1)) ? directories.folder(number + 1) : null);
  }
}
