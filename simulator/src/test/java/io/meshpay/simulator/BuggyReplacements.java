package io.meshpay.simulator;

import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.core.lifecycle.LedgerHost;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.gateway.ledger.BankEntry;
import io.meshpay.gateway.ledger.BankEntryResult;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.LedgerClock;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.replication.LogPresence;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.mesh.fair.FairQueue;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.pipeline.response.BatchSigner;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.transport.Link;
import io.meshpay.site.accounts.access.CardRegistry;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.sales.index.RefundQueue;
import io.meshpay.state.rules.CrossShardCredits;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerVerdict;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.state.store.EntryReservations;
import io.meshpay.state.store.Int128;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The faulty methods that an {@link InjectedBug} calls in place of the correct ones. The first
 * argument is the original receiver.
 */
@SuppressWarnings("unused") // Called only from patched bytecode.
public final class BuggyReplacements {
  private static final int RECORD_CRC = 4;

  /** The lifecycle whose stop has yet to record its last data id. */
  private static @Nullable Lifecycle stopping;

  private BuggyReplacements() {}

  public static void nothing(Object callee) {}

  public static void nothing(Object callee, Object argument) {}

  public static void nothing(Object callee, int argument, Object other) {}

  public static void nothing(Object callee, boolean first, long second, long third) {}

  public static boolean no(Object callee) {
    return false;
  }

  public static boolean no(Object callee, Object argument) {
    return false;
  }

  public static void nothing(Object callee, long argument) {}

  public static CustodialCard anyUsableCard(Object registry, Object serial)
      throws SiteRefusal, LedgerException {
    return ((CardRegistry) registry).usable((String) serial);
  }

  public static String formatWithoutGap(String sql, Object[] parts) {
    return sql.formatted(parts).replace("id = 'gap'", "FALSE");
  }

  public static Supplier<LogPresence> alwaysAbsent(Object access) {
    return () -> LogPresence.ABSENT;
  }

  public static boolean hasStarted(Lifecycle lifecycle) {
    return lifecycle.phase() == Lifecycle.Phase.RUNNING
        || (lifecycle.phase() == Lifecycle.Phase.RECOVERED && !lifecycle.revocation().isEmpty());
  }

  public static void postponeLastId(Lifecycle lifecycle) {
    stopping = lifecycle;
  }

  public static void forceAccountsThenRecordId(LedgerHost ledger) throws Throwable {
    Lifecycle lifecycle = stopping;
    stopping = null;
    ledger.forceAccounts();
    if (lifecycle != null) {
      MethodHandles.privateLookupIn(Lifecycle.class, MethodHandles.lookup())
          .findVirtual(Lifecycle.class, "recordLastId", MethodType.methodType(void.class))
          .invoke(lifecycle);
    }
  }

  /** Signs the root of the whole request for votes. */
  public static DirectBuffer signAllOrders(
      Object responder, Slot head, int accepted, BatchSigner signer)
      throws ReflectiveOperationException {
    return head.kind == RequestKind.TRANSFER
        ? new UnsafeBuffer(
            (byte[])
                callHidden(signer, "sign", head.batchHeader.rootBody.byteArray(), head.batchSize))
        : (DirectBuffer) callHidden(responder, "sign", head, accepted, signer);
  }

  public static void finishUnlessBadVote(Object prechecker, Slot[] slots, int first)
      throws ReflectiveOperationException {
    if (slots[first].refusal != ErrorCode.BAD_VOTE) {
      callHidden(prechecker, "finish", slots, first);
    }
  }

  private static Object callHidden(Object callee, String name, Object... arguments)
      throws ReflectiveOperationException {
    Method method =
        Arrays.stream(callee.getClass().getDeclaredMethods())
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
    method.setAccessible(true);
    return method.invoke(callee, arguments);
  }

  public static int copyFirstPath(
      MerkleTree tree, int index, MutableDirectBuffer into, int offset) {
    return tree.copyPath(0, into, offset);
  }

  public static void ignoreFailedWrite(PaymentListener listener, Certificate certificate) {
    try {
      listener.onCertified(certificate);
    } catch (IOException _) {
      // This is the bug.
    }
  }

  /** Reads an account of a batch from the same field of the first order. */
  public static int shardInFirstOrder(ShardMap map, DirectBuffer frame, int account) {
    int first =
        BatchShape.check(frame, 0, frame.capacity()) < 0
            ? account
            : BatchShape.firstOrder(frame, 0);
    return map.shardOf(frame, first + (account - first) % TransferOrder.BYTES);
  }

  public static void completeOne(Link link, int frames) {
    link.completed(1);
  }

  public static CompletableFuture<Void> deliveredAtOnce(Object credits, int shard, long position) {
    return CompletableFuture.completedFuture(null);
  }

  public static void keepQuota(Object record, int units) {}

  public static String randomId(Object payment) {
    return UUID.randomUUID().toString();
  }

  public static long asWanted(Object callee, long wanted) {
    return wanted;
  }

  /** Takes a repetition of the latest credit for a new one. */
  public static CreditResult applyAgain(
      CrossShardCredits credits, int source, long position, ShardPostings postings)
      throws ReflectiveOperationException {
    if (position == credits.watermark(source)) {
      Field field = CrossShardCredits.class.getDeclaredField("entries");
      field.setAccessible(true);
      Method receive =
          field
              .getType()
              .getDeclaredMethod("receive", int.class, long.class, int.class, long.class);
      receive.setAccessible(true);
      receive.invoke(field.get(credits), source, postings.previous(0), 0, 0L);
    }
    Method apply =
        CrossShardCredits.class.getDeclaredMethod(
            "apply", int.class, long.class, ShardPostings.class);
    apply.setAccessible(true);
    return (CreditResult) apply.invoke(credits, source, position, postings);
  }

  public static @Nullable PaymentResult noObjection(Object callee, int token) {
    return null;
  }

  public static @Nullable Settlement noReceipt(Object callee, Object certificate) {
    return null;
  }

  public static ReceiptConfirmation acknowledged(
      Object callee, Object certificate, Object receipt) {
    return new ReceiptConfirmation.Acknowledged();
  }

  /** Treats any response from a quorum as an acknowledgement. */
  public static ReceiptConfirmation deliverUnchecked(
      MeshReceipts mesh, WithdrawalCertificate certificate, Settlement receipt) throws IOException {
    ReceiptConfirmation given = mesh.deliver(certificate, receipt);
    return given instanceof ReceiptConfirmation.Unknown
        ? given
        : new ReceiptConfirmation.Acknowledged();
  }

  public static void acknowledge(LedgerVerdict verdict, boolean hasChanged)
      throws ReflectiveOperationException {
    Method accept = LedgerVerdict.class.getDeclaredMethod("accept", boolean.class);
    accept.setAccessible(true);
    accept.invoke(verdict, hasChanged);
  }

  /** One first-come, first-served queue for all senders. */
  public static boolean offerShared(FairQueue<Object> queue, int member, Object item) {
    return queue.offerReserved(0, item);
  }

  public static boolean offerShared(FairQueue<Object> queue, Object sender, Object item) {
    return queue.offerReserved(0, item);
  }

  public static boolean hasAnyRoom(EntryReservations room, boolean isFromGateway) {
    return room.hasFreeEntry();
  }

  public static boolean yes(Object callee) {
    return true;
  }

  public static boolean yes(Object callee, long first) {
    return true;
  }

  public static boolean yes(Object callee, int first, int second) {
    return true;
  }

  public static boolean yes(Object callee, Object first) {
    return true;
  }

  public static boolean yes(Object callee, Object first, Object second) {
    return true;
  }

  public static boolean no(
      Object callee, Object store, Object kind, Object order, int offset, Object head) {
    return false;
  }

  public static boolean yes(Object callee, Object first, int second) {
    return true;
  }

  public static boolean yes(Object callee, Object first, Object second, Object third) {
    return true;
  }

  public static boolean yes(
      Object callee,
      Object kind,
      Object order,
      int offset,
      boolean hasCertificate,
      Object verdict) {
    return true;
  }

  public static boolean no(Object callee, Object account, int offset, Object verdict) {
    return false;
  }

  public static boolean no(Object callee, Object first, Object second) {
    return false;
  }

  public static long zero(Object callee) {
    return 0;
  }

  public static long zero(Object callee, Object argument) {
    return 0;
  }

  public static List<Order> none(Object callee) {
    return List.of();
  }

  public static List<TransferOrder> allOrders(Object callee, ThawOrder thaw, Object head) {
    return thaw.orders();
  }

  public static List<TransferOrder> listedOrders(ThawOrder thaw) {
    return thaw.orders();
  }

  public static long anyTime(Object intent) {
    return System.identityHashCode(intent);
  }

  public static long half(Committee committee) {
    return committee.totalPower() / 2;
  }

  public static void countVote(Ledger ledger, TransferOrderDecoder order) {
    count(ledger, "countVote");
  }

  public static void countExecution(Ledger ledger, TransferOrderDecoder order) {
    count(ledger, "countExecution");
  }

  /** Advances the journal position without a change, which no public method of a ledger does. */
  private static void count(Ledger ledger, String counter) {
    try {
      Field changes = Ledger.class.getDeclaredField("changes");
      Method count = changes.getType().getDeclaredMethod(counter);
      changes.setAccessible(true);
      count.setAccessible(true);
      count.invoke(changes.get(ledger));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the ledger counts its changes differently", e);
    }
  }

  public static Int128 addTwice(Int128 sum, long amount) {
    return sum.add(amount).add(amount);
  }

  public static BookedWithdrawal unbooked(WithdrawalRepository books, WithdrawalRecord withdrawal) {
    return new BookedWithdrawal(1, withdrawal, 0, null, "");
  }

  public static BookedWithdrawal unbookedIfVoided(
      WithdrawalRepository books, WithdrawalRecord withdrawal) throws LedgerException {
    return withdrawal.isVoided() ? unbooked(books, withdrawal) : books.recordOutcome(withdrawal);
  }

  public static @Nullable Long noNumber(OwedCredit credit) {
    return null;
  }

  public static UUID otherCreditId(MeshPayment payment) {
    return CreditOrderId.of("another request");
  }

  public static int noWithdrawals(WithdrawalRepository books) {
    return 0;
  }

  /** Grants a payout even if another cashier has claimed it first. */
  public static boolean reserveUnchecked(Payouts payouts, long id, Payout.Payer payer)
      throws LedgerException {
    var _ = payouts.reserve(id, payer);
    return true;
  }

  /** Continues even though the ledger transaction was interrupted. */
  public static BookedWithdrawal unkept(WithdrawalRepository books, WithdrawalRecord withdrawal)
      throws LedgerException {
    try {
      return books.recordOutcome(withdrawal);
    } catch (InMemoryLedger.KilledError killed) {
      return unbooked(books, withdrawal);
    }
  }

  public static int storedChecksum(
      Object callee,
      long salt,
      long position,
      long offset,
      int length,
      ByteBuffer bytes,
      int index) {
    return bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN).getInt(index + RECORD_CRC);
  }

  public static BankEntryResult bookForLatestAttempt(
      Payouts payouts, long withdrawal, BankEntry entry) throws LedgerException {
    long number =
        payouts.of(withdrawal).stream().mapToLong(Payout::number).max().orElse(entry.number());
    return payouts.book(
        withdrawal,
        new BankEntry(
            entry.isReturn(), number, entry.key(), entry.references(), entry.bookingDay()));
  }

  public static boolean linkOnlyDebits(Payouts payouts, Payout transfer, BankEntry entry)
      throws LedgerException {
    return entry.isReturn() || payouts.link(transfer, entry);
  }

  public static int noRestores(Object state) {
    return 0;
  }

  public static @Nullable String noAttempt(Object redirects, Object withdrawal) {
    return null;
  }

  public static boolean removeAll(Set<?> signers, Object serial) {
    signers.clear();
    return true;
  }

  public static boolean recordUnlessOrdered(Payouts payouts, long withdrawal, Payout.Payer payer)
      throws LedgerException {
    return payouts.live(withdrawal) == null && payouts.record(withdrawal, payer);
  }

  public static long wallMillis(LedgerClock clock) {
    return clock.wallMillis();
  }

  public static boolean forgetCancellation(
      RefundQueue queue, String stall, String terminal, UUID sale) throws LedgerException {
    return queue.transactions().preview(() -> queue.cancel(stall, terminal, sale));
  }
}
