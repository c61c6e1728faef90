package io.meshpay.simulator.replica;

import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests for an account's certificates by scanning the journals of one machine. It
 * follows the rules of the production history: a page never spans two epochs, and an epoch that the
 * machine lacks is unavailable. Pages are short, so that clients need several.
 */
public final class JournalHistory {
  /** A position on the wire has the epoch's index above these bits. */
  private static final int POSITION_BITS = 44;

  private static final int PAYMENTS_PER_PAGE = 2;

  /**
   * A machine's stored history of one epoch.
   *
   * @param storage null unless the machine has the epoch's complete history
   * @param lastPosition the end of the journal, or -1 if the epoch has ended
   */
  public record StoredEpoch(
      EpochStart start, @Nullable SimulatedAuthorityStorage storage, long lastPosition) {}

  private final List<StoredEpoch> storedEpochs;

  /**
   * @param storedEpochs all epochs from genesis to the one that the machine is in
   */
  public JournalHistory(List<StoredEpoch> storedEpochs) {
    this.storedEpochs = storedEpochs;
  }

  public Message.Response answer(SyncRequest asked) throws IOException {
    int index = storedEpochs.size() - 1;
    while (index > 0
        && storedEpochs.get(index).start.nextSequenceNumber(asked.account())
            > asked.firstSequenceNumber()) {
      index--;
    }
    StoredEpoch storedEpoch = storedEpochs.get(index);
    if (storedEpoch.storage == null) {
      return unavailable(asked, storedEpochs.getLast().start.nextSequenceNumber(asked.account()));
    }
    long next = storedEpoch.storage.firstKeptSequenceNumber(asked.account());
    if (asked.firstSequenceNumber() < next) {
      return unavailable(asked, next);
    }
    List<Certificate> found = new ArrayList<>();
    for (ExecutedPayment payment :
        scan(
            storedEpoch.storage,
            storedEpoch.lastPosition,
            order -> order.payer().equals(asked.account()))) {
      long number = payment.certificate().order().sequenceNumber();
      // The certificates that follow a thaw have a lower number, and are left out.
      if (number >= Math.max(next, asked.firstSequenceNumber()) && found.isEmpty()) {
        found.add(payment.certificate());
      }
      next = Math.max(next, number + 1);
    }
    next = Math.max(next, storedEpochs.getLast().start.nextSequenceNumber(asked.account()));
    return new SyncResponse(asked.requestId(), asked.account(), next, found);
  }

  public Message.Response answer(HistoryRequest asked) throws IOException {
    HistoryQuestion question = new HistoryQuestion(asked.account(), asked.roles(), 0, 0, 1);
    boolean isSent = asked.roles() == HistoryRoles.SENT;
    long before = asked.beforePosition() == 0 ? Long.MAX_VALUE : asked.beforePosition();
    for (int index = (int) Math.min(storedEpochs.size() - 1, (before - 1) >> POSITION_BITS);
        ;
        index--) {
      StoredEpoch storedEpoch = storedEpochs.get(index);
      if (storedEpoch.storage == null || !(isSent || asked.roles() == HistoryRoles.RECEIVED)) {
        return unavailable(asked, 0);
      }
      long base = (long) index << POSITION_BITS;
      List<ExecutedPayment> older =
          scan(storedEpoch.storage, storedEpoch.lastPosition, question::includes)
              .reversed()
              .stream()
              .map(each -> new ExecutedPayment(base + each.position(), each.certificate()))
              .filter(each -> each.position() < before)
              .toList();
      long firstKept = storedEpoch.storage.firstKeptSequenceNumber(asked.account());
      boolean isPruned =
          isSent
              ? firstKept > storedEpoch.start.nextSequenceNumber(asked.account())
              : isPruned(storedEpoch.storage);
      boolean isOldest = isSent ? firstKept == 0 : index == 0 && !isPruned;
      int size = Math.min(older.size(), Math.min(PAYMENTS_PER_PAGE, asked.certificatesMax()));
      if (size > 0 || isOldest) {
        boolean isLast = size == older.size() && isOldest;
        return new HistoryResponse(
            asked.requestId(),
            asked.account(),
            isLast || size == 0 ? 0 : older.get(size - 1).position(),
            older.subList(0, size));
      }
      if (isPruned) {
        return unavailable(asked, 0);
      }
    }
  }

  /** Returns every certificate that a journal still has. */
  public static List<Certificate> certificates(SimulatedAuthorityStorage storage)
      throws IOException {
    return scan(storage, -1, _ -> true).stream().map(ExecutedPayment::certificate).toList();
  }

  private static boolean isPruned(SimulatedAuthorityStorage storage) throws IOException {
    try (JournalReader reader = storage.openReader()) {
      return reader.firstPosition() > 1;
    }
  }

  private static List<ExecutedPayment> scan(
      SimulatedAuthorityStorage storage, long lastPosition, Predicate<Order> filter)
      throws IOException {
    List<ExecutedPayment> found = new ArrayList<>();
    try (JournalReader reader = storage.openReader()) {
      reader.forEach(
          reader.firstPosition(),
          lastPosition < 0 ? reader.findEnd(0).position() : lastPosition,
          record -> {
            if (record.kind() == ChangeKind.EXECUTION
                && filter.test(Order.read(record.orderKind(), record.order(), 0))) {
              byte[] certificate = new byte[record.certificate().capacity()];
              record.certificate().getBytes(0, certificate);
              found.add(
                  new ExecutedPayment(
                      record.position(), SimulatorMessages.certificate(certificate)));
            }
          });
    }
    return found;
  }

  private static ErrorMessage unavailable(Message.Request asked, long firstAvailable) {
    return new ErrorMessage(
        asked.requestId(), ErrorCode.HISTORY_UNAVAILABLE, asked.templateId(), firstAvailable);
  }
}
