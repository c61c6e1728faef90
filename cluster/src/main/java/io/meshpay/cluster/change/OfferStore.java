package io.meshpay.cluster.change;

import io.meshpay.authority.config.KeyRing;
import io.meshpay.cluster.config.Shape;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.ApprovalFiles;
import io.meshpay.core.change.member.ChangeFiles;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offers of one epoch in a machine's change directory. The approving command adds to them while
 * the machine runs. An ordinary approval file in the same directory records that the primary has
 * published an offer. Thread-safe.
 */
final class OfferStore {
  private static final Logger LOG = LoggerFactory.getLogger(OfferStore.class);

  /** The number of offers, those with the highest serials, that machines exchange. */
  static final int OFFERS_MAX = 64;

  private static final String OFFER = "offer-";

  private final ChangeStorage files;
  private final KeyRing keys;
  private final long epoch;
  private final Map<String, Offer> loaded = new HashMap<>();

  OfferStore(ChangeStorage files, KeyRing keys, long epoch) {
    this.files = files;
    this.keys = keys;
    this.epoch = epoch;
  }

  /** Returns the epoch that the offers end. */
  long epoch() {
    return epoch;
  }

  /** Returns the readable offers, with or without their keys, highest serial first. */
  synchronized List<Offer> list() throws IOException {
    for (String name : files.list()) {
      if (name.startsWith(ChangeFiles.name(epoch, OFFER))
          && !ChangeFiles.isTemporary(name)
          && !loaded.containsKey(name)) {
        load(name);
      }
    }
    return loaded.values().stream()
        .sorted(
            Comparator.comparing((Offer each) -> each.approval().plan())
                .reversed()
                .thenComparing(each -> each.id().toHex()))
        .toList();
  }

  private void load(String name) {
    try {
      Offer offer = ChangeFiles.readDocument(files, name, Offer::read);
      if (offer != null) {
        loaded.put(name, offer);
      }
    } catch (IOException e) {
      LOG.debug("Cannot read {}; it is fetched again from another machine", name, e);
    }
  }

  /** Returns the offers whose next keys this machine can read. */
  List<Offer> held() throws IOException {
    return list().stream().filter(this::hasKey).limit(OFFERS_MAX).toList();
  }

  private boolean hasKey(Offer offer) {
    PublicKey next = offer.approval().nextKey();
    return next == null || keys.preload(next);
  }

  /** Returns whether the next key is stored here, whether or not it can be decrypted. */
  boolean hasKeyFile(Offer offer) {
    PublicKey next = offer.approval().nextKey();
    return next == null || keys.contains(next);
  }

  /** Returns the offer whose next key is in a committee, or null. */
  @Nullable Offer chosenBy(Committee next) throws IOException {
    return list().stream().filter(each -> isIn(next, each.approval())).findAny().orElse(null);
  }

  static boolean isIn(Committee next, Approval approval) {
    PublicKey key = approval.nextKey();
    return key != null && next.indexOf(key) >= 0;
  }

  /**
   * Stores an offer, and then its key.
   *
   * @param keyDocument the content of the next key's file; unused if the member leaves
   */
  synchronized void add(Offer offer, String keyDocument) throws IOException {
    save(offer);
    PublicKey next = offer.approval().nextKey();
    if (next != null) {
      keys.addNext(epoch, next, keyDocument);
    }
  }

  private void save(Offer offer) throws IOException {
    if (list().stream().noneMatch(each -> each.id().equals(offer.id()))) {
      ChangeFiles.writeDocument(files, nameOf(offer), offer.write(new FieldWriter()));
    }
  }

  private String nameOf(Offer offer) {
    return ChangeFiles.name(epoch, OFFER + offer.id().toHex());
  }

  /**
   * Turns the approvals from before the conversion to a cluster into offers. The coordinator may
   * have them already, so their keys may be chosen.
   */
  synchronized void adoptApprovals() throws IOException {
    for (ApprovalFiles.Approved each : ApprovalFiles.list(files, epoch)) {
      Offer single = new Offer(each.plan(), each.approval(), new Shape(1, null));
      if (!files.exists(nameOf(single))) {
        save(single);
      }
    }
  }

  /** Returns the approval of a plan that the primary is known to have published, or null. */
  @Nullable Approval published(ChangePlan plan) throws IOException {
    return ApprovalFiles.find(files, plan);
  }

  boolean isPublished(Offer offer) throws IOException {
    return offer.approval().equals(published(offer.plan()));
  }

  void markPublished(Offer offer) throws IOException {
    if (!isPublished(offer)) {
      ApprovalFiles.save(files, offer.plan(), offer.approval());
    }
  }
}
