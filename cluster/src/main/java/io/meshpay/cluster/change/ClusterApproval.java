package io.meshpay.cluster.change;

import io.meshpay.authority.command.ChangeApproval;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Shape;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Approves a committee change on any one machine of a cluster. */
public final class ClusterApproval {
  private static final long POLL_MILLIS = 20;

  /**
   * The state of an approval.
   *
   * @param shape that of the next epoch
   * @param isPublished whether the machines have the next key, so that the coordinator gets the
   *     approval; otherwise they continue in the background
   */
  public record Result(Approval approval, Shape shape, boolean isPublished) {}

  private ClusterApproval() {}

  /**
   * Signs a plan and, if the member continues, creates its next key. Approving a plan again returns
   * the first approval.
   *
   * @param passphrase the key file's passphrase, or null; the caller must wipe it
   * @param wanted the result of {@link ShapeChange#resolve}, or null to keep the current shape
   * @param patience how long to wait for the other machines, if this machine is running
   * @throws OperatorException also if the plan is already approved with another shape
   */
  public static Result approve(
      AuthorityConfig config,
      ChangePlan plan,
      char @Nullable [] passphrase,
      @Nullable Shape wanted,
      Duration patience)
      throws OperatorException {
    MachineConfig machine = MachineConfig.read(config);
    // The command has given its files to the service's user when this call returns.
    OfferStore offers =
        ChangeApproval.approve(
            config,
            plan,
            passphrase,
            (membership, key, keys, disk) -> {
              Committee committee = membership.committee();
              Shape current = machine.shape(membership.inEpoch(config).data());
              OfferStore store = new OfferStore(ChangeStorage.of(disk), keys, committee.epoch());
              store.adoptApprovals();
              if (store.published(plan) == null
                  && store.held().stream().noneMatch(each -> each.plan().id().equals(plan.id()))) {
                SigningKey next = plan.continues(config.name()) ? SigningKey.generate() : null;
                Approval approval = Approval.sign(committee, plan, key, next);
                // A member that leaves has the same offer on every machine.
                Shape shape = next == null || wanted == null ? current : wanted;
                store.add(new Offer(plan, approval, shape), next == null ? "" : keys.protect(next));
              }
              return store;
            });
    try {
      Result result = await(config, offers, plan, patience);
      if (wanted != null
          && result.approval().nextKey() != null
          && !result.shape().isSameAs(wanted)) {
        throw OperatorException.refused(
            ("%s has already approved this plan with %s, and an approval cannot be changed. Make a"
                    + " new plan for other shards or machines")
                .formatted(config.name(), result.shape()));
      }
      if (result.isPublished()) {
        ChangeApproval.awaitServed();
      }
      return result;
    } catch (IOException e) {
      throw OperatorException.refused("cannot read the approval: " + FailureText.describe(e));
    }
  }

  /** Returns the shape with which this machine knows a plan to be approved, or null. */
  public static @Nullable Shape approved(AuthorityConfig config, ChangePlan plan)
      throws OperatorException, IOException {
    Path folder = EpochStore.read(config).directories().change();
    try (KeyRing keys = new KeyRing(config.key(), null)) {
      OfferStore offers =
          new OfferStore(ChangeStorage.of(FileDisk.forInspection(folder)), keys, plan.epoch());
      Offer offer = find(offers, plan, offers.published(plan));
      return offer == null ? null : offer.shape();
    }
  }

  private static @Nullable Offer find(
      OfferStore offers, ChangePlan plan, @Nullable Approval published) throws IOException {
    return offers.list().stream()
        .filter(offer ->
            published == null
                ? offer.plan().id().equals(plan.id()) && offers.hasKeyFile(offer)
                : offer.approval().equals(published))
        .findFirst()
        .orElse(null);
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
    Offer offer = find(offers, plan, published);
    if (offer != null) {
      return new Result(offer.approval(), offer.shape(), published != null);
    }
    throw new IOException("its offer file in " + config.data() + " is missing or damaged");
  }
}
