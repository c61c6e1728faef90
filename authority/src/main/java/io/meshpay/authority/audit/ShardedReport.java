package io.meshpay.authority.audit;

import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.committee.Token;
import io.meshpay.state.rules.StateDigest;
import java.math.BigInteger;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * The summary of a sharded epoch that passed the audit.
 *
 * @param shards the reports of the shards that have a copy
 */
record ShardedReport(
    AuditedEpoch epoch, List<AuditReport> shards, CreditCheck credits, EpochEndCheck.Result ending)
    implements EpochReport {

  boolean hasAllShards() {
    return epoch.missingShards().isEmpty();
  }

  /** Returns whether all balances and all credits between the shards are known. */
  boolean hasTotals() {
    return hasAllShards() && !credits.hasUncounted();
  }

  /** Returns the sum of the shards' balances in a token. */
  BigInteger total(Token token) {
    return shards.stream()
        .flatMap(shard -> shard.totals().stream())
        .filter(total -> total.token().equals(token))
        .map(AuditReport.Total::units)
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  private boolean isComplete() {
    return hasTotals()
        && credits.unmatched.credits() == 0
        && shards.stream().allMatch(AuditReport::isComplete);
  }

  /** Returns whether the shards' states add up to one that a single machine can have. */
  private boolean isSettled() {
    return hasTotals() && credits.unmatched.credits() + credits.inFlight.credits() == 0;
  }

  private String stateDigest() {
    return StateDigest.sum(shards.stream().map(AuditReport::stateDigest).toList()).toHex();
  }

  @Override
  public String describe() {
    AuditReport.Epoch first = shards.getFirst().epoch();
    StringBuilder text = new StringBuilder();
    shards.forEach(shard -> text.append(shard.describe()));
    text.append(
        "%s: %d of %d shards of %s%s\n  credits matched with their debits %d, in flight %d\n"
            .formatted(
                isComplete() ? "sound" : "sound but incomplete",
                shards.size(),
                epoch.shards(),
                shards.getFirst().authority(),
                first.isOnly() ? "" : " in epoch " + epoch.committee().epoch(),
                credits.matched.credits(),
                credits.inFlight.credits()));
    if (isSettled()) {
      text.append("  state digest ").append(stateDigest()).append('\n');
    }
    if (ending != EpochEndCheck.Result.OPEN) {
      text.append("  ").append(ending.text).append('\n');
    }
    if (hasTotals()) {
      epoch.committee().tokens().forEach(token -> text.append(describe(token, first)));
    } else if (hasAllShards()) {
      text.append(
          "  NOT VERIFIED: the supply, because one shard's copy is older than another's first"
              + " segment; add --archive, or use copies from the same time\n");
    } else {
      text.append(
          "  NOT VERIFIED: there is no copy of shards %s; add --data for a machine that has them\n"
              .formatted(epoch.missingShards()));
    }
    if (shards.stream().anyMatch(shard -> shard.start().firstPosition() > 1)) {
      text.append("  NOT VERIFIED: the missing positions that the shards' reports name above\n");
    }
    if (credits.unmatched.credits() > 0) {
      text.append(
          ("  NOT VERIFIED: %d credits, whose debits are not in these copies; add --data for a"
                  + " later copy of the other shards\n")
              .formatted(credits.unmatched.credits()));
    }
    return text.toString();
  }

  private String describe(Token token, AuditReport.Epoch first) {
    BigInteger inFlight = credits.inFlight.amount(token.id());
    BigInteger unmatched = credits.unmatched.amount(token.id());
    return "  %s %s in all accounts%s%s, as in %s\n"
        .formatted(
            token.format(total(token)),
            token.symbol(),
            inFlight.signum() == 0 ? "" : ", plus " + token.format(inFlight) + " in flight",
            unmatched.signum() == 0 ? "" : ", minus " + token.format(unmatched) + " not verified",
            first.supplySource());
  }

  @Override
  public ObjectNode toJson() {
    ObjectNode json =
        JsonTrees.object()
            .put("status", "sound")
            .put("authority", shards.getFirst().authority())
            .put("committeeId", epoch.committee().id().toHex())
            .put("epoch", Long.toString(epoch.committee().epoch()))
            .put("ending", ending.code)
            .put("complete", isComplete())
            .put("shardCount", Integer.toString(epoch.shards()))
            .set(
                "missingShards",
                JsonTrees.strings(epoch.missingShards().stream().map(String::valueOf).toList()))
            .put("credits", Long.toString(credits.matched.credits()))
            .put("creditsInFlight", Long.toString(credits.inFlight.credits()))
            .put("creditsUnmatched", Long.toString(credits.unmatched.credits()));
    if (isSettled()) {
      json.put("stateDigest", stateDigest());
    }
    if (hasTotals()) {
      json.set(
          "totals",
          JsonTrees.array(epoch.committee().tokens().stream().map(this::toJson).toList()));
    }
    return json.set("shards", JsonTrees.array(shards.stream().map(AuditReport::toJson).toList()));
  }

  private ObjectNode toJson(Token token) {
    return new AuditReport.Total(token, total(token))
        .toJson()
        .put("unitsInFlight", credits.inFlight.amount(token.id()).toString())
        .put("unitsUnmatched", credits.unmatched.amount(token.id()).toString());
  }
}
