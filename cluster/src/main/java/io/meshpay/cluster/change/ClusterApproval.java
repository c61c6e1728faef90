package io.meshpay.cluster.change;

import io.meshpay.authority.command.ChangeApproval;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.ShardCapacity;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Approves a committee change on any one machine of a cluster. */
public final class ClusterApproval {
  private static final long POLL_MILLIS = 20;

  /**
   * The state of an approval.
   *
   * @param shards the shard count of the next epoch
   * @param isPublished whether the machines have the next key, so that the coordinator gets the
   *     approval; otherwise they continue in the background
   */
  public record Result(Approval approval, int shards, boolean isPublished) {}

  private ClusterApproval() {}

  /**
   * Signs a plan and, if the member continues, creates its next key. Approving a plan again returns
   * the first approval.
   *
   * @param passphrase the key file's passphrase, or null; the caller must wipe it
   * @param shards the next epoch's shard count, or null to keep the current one
   * @param patience how long to wait for the other machines, if this machine is running
   * @throws OperatorException also if the plan is already approved with another shard count
   */
  public static Result approve(
      AuthorityConfig config,
      ChangePlan plan,
      char @Nullable [] passphrase,
      @Nullable Integer shards,
      Duration patience)
      throws OperatorException {
    if (shards != null && (shards < 1 || shards > ShardMap.SHARDS_MAX)) {
      throw OperatorException.configuration(
          "the shard count must be from 1 to %d, but is %d".formatted(ShardMap.SHARDS_MAX, shards));
    }
    if (shards != null) {
      ShardCapacity.require(config, shards);
    }
    // The command has given its files to the service's user when this call returns.
    OfferStore offers =
        ChangeApproval.approve(
            config,
            plan,
            passphrase,
            (membership, key, keys, disk) -> {
              Committee committee = membership.committee();
              int current = ClusterLayout.readShards(membership.inEpoch(config).data());
              OfferStore store = new OfferStore(ChangeStorage.of(disk), keys, committee.epoch());
              store.adoptApprovals();
              if (store.published(plan) == null
                  && store.held().stream().noneMatch(each -> each.plan().id().equals(plan.id()))) {
                SigningKey next = plan.continues(config.name()) ? SigningKey.generate() : null;
                Approval approval = Approval.sign(committee, plan, key, next);
                // A member that leaves has the same offer on every machine.
                int count = next == null || shards == null ? current : shards;
                store.add(new Offer(plan, approval, count), next == null ? "" : keys.protect(next));
              }
              return store;
            });
    try {
      Result result = await(config, offers, plan, patience);
      if (shards != null && result.approval().nextKey() != null && result.shards() != shards) {
        throw OperatorException.refused(
            ("%s has already approved this plan with a shard count of %d, and an approval cannot"
                    + " be changed. Make a new plan for another shard count")
                .formatted(config.name(), result.shards()));
      }
      if (result.isPublished()) {
        ChangeApproval.awaitServed();
      }
      return result;
    } catch (IOException e) {
      throw OperatorException.refused("cannot read the approval: " + FailureText.describe(e));
    }
  }

  private static Result await(
      AuthorityConfig config, OfferStore offers, ChangePlan plan, Duration patience)
      throws OperatorException, IOException {
    boolean isRunning = DataDirectory.lockHolder(config.data()) != null;
    long deadlineNanos = System.nanoTime() + (isRunning ? patience.toNanos() : 0);
    Approval published = offers.published(plan);
    while (published == null && System.nanoTime() - deadlineNanos < 0) {
      new Waiter().sleep(POLL_MILLIS);
      published = offers.published(plan);
    }
    for (Offer offer : offers.list()) {
      if (published == null
          ? offer.plan().id().equals(plan.id()) && offers.hasKeyFile(offer)
          : offer.approval().equals(published)) {
        return new Result(offer.approval(), offer.shards(), published != null);
      }
    }
    throw new IOException("its offer file in " + config.data() + " is missing or damaged");
  }
}
