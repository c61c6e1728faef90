package io.meshpay.authority.audit;

import io.meshpay.authority.data.OfflineDataDirectory;
import io.meshpay.core.data.CleanStop;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalEnd;
import io.meshpay.state.recovery.StateRebuilder;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The summary of a journal that passed the audit.
 *
 * @param start where the audit started
 * @param conflicts the number of times that this authority voted for one order but executed a
 *     different one with the same sequence number; each case means that the payer equivocated
 * @param heads the number of signed tree heads checked against the journal
 * @param isCleanStop whether the final state also matches the clean-stop marker
 */
record AuditReport(
    String authority,
    JournalIdentity journal,
    Epoch epoch,
    Start start,
    JournalEnd end,
    long votes,
    long executions,
    long conflicts,
    long signatures,
    long accounts,
    Digest stateDigest,
    boolean isCleanStop,
    int heads,
    List<Total> totals)
    implements EpochReport {
  /**
   * The audited epoch.
   *
   * @param carried the number of orders that its opening carries
   * @param supplySource what the totals were compared with
   */
  record Epoch(Committee committee, EpochEndCheck.Result ending, int carried, String supplySource) {
    boolean isGenesis() {
      return committee.epoch() == committee.genesisEpoch();
    }

    /** Returns whether the committee has never changed, so that epochs need no mention. */
    boolean isOnly() {
      return isGenesis() && ending == EpochEndCheck.Result.OPEN;
    }
  }

  /** The sum of all balances in one token. */
  record Total(Token token, BigInteger units) {
    ObjectNode toJson() {
      return JsonTrees.object()
          .put("token", token.symbol())
          .put("amount", token.format(units))
          .put("units", units.toString());
    }
  }

  /**
   * Where an audit started.
   *
   * @param firstPosition the position of the first available change
   * @param trustedPosition the position of the snapshot that had to be trusted, or 0 if none
   */
  record Start(long firstPosition, long trustedPosition) {}

  static AuditReport of(
      OfflineDataDirectory data,
      Epoch epoch,
      LedgerReplayCheck rules,
      Start start,
      JournalEnd end,
      @Nullable CleanStop cleanStop,
      int heads,
      long signatures) {
    List<Total> totals = new ArrayList<>();
    for (Token token : epoch.committee().tokens()) {
      totals.add(new Total(token, rules.total(token.id())));
    }
    return new AuditReport(
        data.name(),
        data.journalIdentity(),
        epoch,
        start,
        end,
        rules.votes(),
        rules.executions(),
        rules.ledger().equivocations().seen(),
        signatures,
        rules.ledger().accounts(),
        StateRebuilder.digestOf(rules.ledger()),
        cleanStop != null,
        heads,
        totals);
  }

  /** Returns whether the journal shows no sign of truncation. */
  boolean isComplete() {
    return end.tornBytes() == 0 && !end.lacksNext();
  }

  private String owner() {
    return journal.isSharded() ? "shard " + journal.shard() + " of " + authority : authority;
  }

  private String changes() {
    return start.firstPosition() == 1
        ? end.position() + " changes"
        : """
        from position %d to %d
          NOT VERIFIED: positions 1 to %d are missing; if they were archived, add --archive DIR.
          Their effects, and all balances and sequence numbers up to position %d, are taken
          on trust from the snapshot at that position\
        """
            .formatted(
                start.firstPosition(),
                end.position(),
                start.firstPosition() - 1,
                start.trustedPosition());
  }

  @Override
  public String describe() {
    StringBuilder text = new StringBuilder();
    text.append(
        """
        %s: the journal of %s, %s
          votes %d, executions %d, signatures verified %d
          conflicting orders %d, accounts %d
          state digest %s%s
          Merkle root  %s
        """
            .formatted(
                isComplete() ? "sound" : "sound but incomplete",
                epoch.isOnly() ? owner() : owner() + " in epoch " + epoch.committee().epoch(),
                changes(),
                votes,
                executions,
                signatures,
                conflicts,
                accounts,
                stateDigest.toHex(),
                isCleanStop
                    ? ", as recorded at the last clean stop"
                    : " (no clean stop recorded: the authority was killed, or copied"
                        + " while running)",
                end.treeRoot().toHex()));
    if (!epoch.isGenesis()) {
      text.append(
          "  started from the sealed opening, carried orders %d\n".formatted(epoch.carried()));
    }
    if (epoch.ending() != EpochEndCheck.Result.OPEN && !journal.isSharded()) {
      text.append("  ").append(epoch.ending().text).append('\n');
    }
    if (heads > 0) {
      text.append("  signed tree heads %d, all consistent with the journal\n".formatted(heads));
    }
    for (Total total : totals) {
      text.append("  ")
          .append(total.token().format(total.units()))
          .append(' ')
          .append(total.token().symbol())
          .append(
              journal.isSharded()
                  ? " in the accounts of this shard\n"
                  : " in all accounts, as in " + epoch.supplySource() + "\n");
    }
    if (end.tornBytes() > 0) {
      text.append(
          """
            INCOMPLETE: position %d is followed by %d bytes of invalid data, in %s at byte %d.
            The cause is either a crash during a write or corruption. To find out which, pass the
            newest saved signed tree head with --head.
          """
              .formatted(end.position(), end.tornBytes(), end.file(), end.offset()));
    }
    if (end.lacksNext()) {
      text.append(
          "  MISSING: the journal's next segment; either this directory is a copy, or"
              + " the authority has lost votes\n");
    }
    return text.toString();
  }

  @Override
  public ObjectNode toJson() {
    ArrayNode tokens = JsonTrees.array();
    totals.forEach(total -> tokens.add(total.toJson()));
    ObjectNode json =
        JsonTrees.object()
            .put("status", "sound")
            .put("authority", authority)
            .put("committeeId", epoch.committee().id().toHex())
            .put("epoch", Long.toString(epoch.committee().epoch()))
            .put("carried", Integer.toString(epoch.carried()))
            .put("ending", epoch.ending().code)
            .put("firstPosition", Long.toString(start.firstPosition()))
            .put("trustedPosition", Long.toString(start.trustedPosition()))
            .put("journalPosition", Long.toString(end.position()))
            .put("votes", Long.toString(votes))
            .put("executions", Long.toString(executions))
            .put("conflicts", Long.toString(conflicts))
            .put("signatures", Long.toString(signatures))
            .put("accounts", Long.toString(accounts))
            .put("stateDigest", stateDigest.toHex())
            .put("cleanStop", isCleanStop)
            .put("heads", Integer.toString(heads))
            .put("treeRoot", end.treeRoot().toHex())
            .put("tornBytes", Long.toString(end.tornBytes()))
            .put("lacksNext", end.lacksNext())
            .set("totals", tokens);
    if (journal.isSharded()) {
      json.put("shard", Integer.toString(journal.shard())).remove("ending");
    }
    return json;
  }
}
