package io.meshpay.authority.audit;

import io.meshpay.authority.data.JournalCopy;
import io.meshpay.client.command.Output;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay audit verify}: re-verifies every vote and execution in an authority's journal. */
@Command(
    name = "verify",
    description = {
      "Re-verify an authority's complete journal, using all cores.",
      "Checks every signature, certificate, sequence number and balance, the"
          + " conservation of money,",
      "the Merkle tree, the final state digest, any saved signed tree heads, and each epoch",
      "against the opening that follows it. For a cluster, it also matches each credit between",
      "shards with its debit."
    },
    footer = {
      "",
      "Exit codes: 0 valid, 1 a violation was found (the first is reported), 2 invalid"
          + " usage or",
      "files, or the data directory is in use."
    })
public final class AuditVerifyCommand extends AuditSubcommand {
  @Mixin private AuditSource source;

  @Option(
      names = "--genesis",
      paramLabel = "FILE",
      description =
          "Genesis file with the opening balances (default: genesis.json next to the"
              + " committee file, or next to a data directory).")
  private @Nullable Path genesis;

  @Option(
      names = "--head",
      paramLabel = "FILE",
      description =
          "File containing a signed tree head of this authority, or a saved /status"
              + " response, that the journal must match. Repeatable.")
  private List<Path> heads = new ArrayList<>();

  @Override
  protected int run(Output output) throws OperatorException, IOException {
    Committee newest = source.readCommittee();
    List<AuditedEpoch> epochs = source.epochs(newest);
    Genesis balances = readGenesis(newest, epochs.getFirst().isGenesis());
    List<SavedTreeHead> saved = new ArrayList<>();
    for (Path file : heads) {
      saved.add(SavedTreeHead.read(file));
      var _ = saved.getLast().epochAmong(epochs, newest);
    }
    for (JournalCopy copy : epochs.getLast().copies()) {
      epochs.getLast().open(copy).close(); // Fails early if the authority is running.
    }
    List<EpochReport> reports = new ArrayList<>();
    for (AuditedEpoch epoch : epochs) {
      long number = epoch.committee().epoch();
      List<SavedTreeHead> ofEpoch = saved.stream().filter(h -> h.epoch() == number).toList();
      Progress line = Progress.on(err());
      reports.add(new EpochAudit(epoch, balances, ofEpoch, line).run());
    }
    ObjectNode result = reports.getLast().toJson();
    if (newest.epoch() > newest.genesisEpoch()) {
      result.set("epochs", JsonTrees.array(reports.stream().map(EpochReport::toJson).toList()));
    }
    output.result(result, reports.stream().flatMap(each -> each.describe().lines()).toList());
    return ExitCode.DONE;
  }

  /** Returns null if there is no genesis file, which a member that joined later does not need. */
  private @Nullable Genesis readGenesis(Committee newest, boolean isRequired)
      throws OperatorException {
    Path file = genesis != null ? genesis : source.findGenesis();
    if (genesis != null || Files.exists(file)) {
      return CommitteeFiles.readGenesis(file, newest.chain().genesis());
    }
    if (isRequired) {
      throw OperatorException.configuration(
          "genesis.json not found next to the committee file: specify it with --genesis FILE. A committee change keeps the original file, which the setting `genesis` of any founding member names");
    }
    return null;
  }
}
