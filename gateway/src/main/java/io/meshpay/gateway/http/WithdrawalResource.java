package io.meshpay.gateway.http;

import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.ManualPayouts;
import io.meshpay.gateway.credit.CreditWorker;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code /withdrawals} resource of the HTTP API: lists withdrawals, and records that their
 * recipients were paid.
 */
final class WithdrawalResource implements LedgerResource {
  private static final String PAID = "/paid";
  private static final String CLAIM = "/claim";

  private static final String CALLER = "HTTP API";

  private final WithdrawalRepository withdrawals;
  private final ManualPayouts payouts;
  private final BankOrders orders;
  private final Supplier<Committee> committee;
  private final CreditWorker worker;

  WithdrawalResource(PrimaryLedger ledger, Supplier<Committee> committee, CreditWorker worker) {
    withdrawals = ledger.withdrawals();
    payouts = new ManualPayouts(ledger, System::currentTimeMillis);
    orders =
        new BankOrders(
            ledger,
            symbol -> committee.get().tokenBySymbol(symbol),
            System::currentTimeMillis,
            ZoneId.systemDefault());
    this.committee = committee;
    this.worker = worker;
  }

  @Override
  public List<ObjectNode> after(long number, int entriesMax) throws LedgerException {
    // A consumer sees each entry once, so the feed stops at a pending entry until it has its
    // outcome.
    return write(
        withdrawals.after(number, entriesMax).stream()
            .takeWhile(each -> each.state() != State.PENDING)
            .toList());
  }

  @Override
  public List<ObjectNode> ofAddress(String address, long number, int entriesMax)
      throws LedgerException {
    return write(withdrawals.ofAccount(CreditJson.address(address), number, entriesMax));
  }

  @Override
  public ApiResponse get(String id) throws LedgerException {
    BookedWithdrawal found = find(id);
    return found == null
        ? ApiResponse.error(ApiResponse.NOT_FOUND, "no withdrawal has this number")
        : new ApiResponse(ApiResponse.OK, write(found));
  }

  private @Nullable BookedWithdrawal find(String id) throws LedgerException {
    try {
      return withdrawals.find(Long.parseLong(id));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  @Override
  public ApiResponse post(String path, byte[] body) throws LedgerException {
    boolean isClaim = path.endsWith(CLAIM);
    BookedWithdrawal found =
        isClaim || path.endsWith(PAID) ? find(path.substring(0, path.lastIndexOf('/'))) : null;
    if (found == null) {
      return ApiResponse.error(
          ApiResponse.NOT_FOUND,
          "unknown withdrawal or path: to mark a withdrawal as paid, POST to"
              + " /withdrawals/NUMBER/paid");
    }
    String reference = reference(body);
    Payout.Payer payer = new Payout.Payer(channelOf(found), CALLER, reference);
    if (isClaim) {
      return claim(found.id(), payer);
    }
    ManualPayouts.Recording recording = payouts.record(found.id(), payer);
    if (recording == ManualPayouts.Recording.FAILED_TRANSFER) {
      return ApiResponse.error(
          ApiResponse.CONFLICT,
          "the bank has returned that transfer, so the withdrawal is owed again; if it has been paid since, give the new payment's reference");
    }
    if (recording == ManualPayouts.Recording.NOT_OWED
        && !isAlreadyRecorded(Objects.requireNonNull(withdrawals.find(found.id())), reference)) {
      return ApiResponse.error(
          ApiResponse.CONFLICT,
          switch (found.state()) {
            case VOIDED -> "the withdrawal was voided and must not be paid";
            case PENDING ->
                "the withdrawal is not payable yet: no quorum has acknowledged its receipt";
            case CONTRADICTED ->
                "the withdrawal must not be paid: the authorities have a different"
                    + " receipt; run \"gateway withdrawals --resolve\"";
            case PAYABLE, HELD, PAID ->
                "the withdrawal is already marked as paid with a different reference";
          });
    }
    return get(Long.toString(found.id()));
  }

  /** The desks of version 1.0 pay through this resource. */
  private Channel channelOf(BookedWithdrawal withdrawal) throws LedgerException {
    if (withdrawal.withdrawal().isForDesk()) {
      return Channel.DESK;
    }
    return orders.due(withdrawal).isCash() ? Channel.SAFE : Channel.BANK;
  }

  private ApiResponse claim(long id, Payout.Payer payer) throws LedgerException {
    String reference = payer.reference();
    if (reference.isEmpty()) {
      throw new IllegalArgumentException("a claim needs a reference that no other caller uses");
    }
    // A ledger that has lost entries lists withdrawals as payable that may have been paid.
    if (!worker.isLedgerVerified()) {
      throw new LedgerException(
          ("the ledger has not been checked against the mesh; retry later. " + worker.problem())
              .strip(),
          null);
    }
    boolean isNew = payouts.reserve(id, payer);
    // Read after the update, because a concurrent copy of this request may have won.
    BookedWithdrawal now = Objects.requireNonNull(withdrawals.find(id));
    if (now.state() == State.PAID && now.reference().equals(reference)) {
      return new ApiResponse(isNew ? ApiResponse.CREATED : ApiResponse.OK, write(now));
    }
    return ApiResponse.error(
        ApiResponse.CONFLICT,
        "do not pay this withdrawal: it is "
            + (!now.isPayable()
                ? now.state().text()
                : now.reference().isEmpty()
                    ? "for a stall whose payee awaits confirmation"
                    : "in a bank order"));
  }

  private static boolean isAlreadyRecorded(BookedWithdrawal found, String reference) {
    return found.paidMillis() != null && found.reference().equals(reference);
  }

  private static String reference(byte[] body) {
    JsonNode json = body.length == 0 ? ApiResponse.object() : LedgerResource.parse(body);
    JsonNode reference = json.path("reference");
    boolean isValid = json.isObject() && json.size() == (reference.isString() ? 1 : 0);
    String text = reference.asString("");
    if (!isValid || text.length() > Credit.TEXT_MAX) {
      throw new IllegalArgumentException(
          "the request body must be empty or {\"reference\": \"...\"} with at most "
              + Credit.TEXT_MAX
              + " characters");
    }
    return text;
  }

  private List<ObjectNode> write(List<BookedWithdrawal> listed) throws LedgerException {
    List<ObjectNode> written = new ArrayList<>();
    for (BookedWithdrawal each : listed) {
      written.add(write(each));
    }
    return written;
  }

  private ObjectNode write(BookedWithdrawal booked) throws LedgerException {
    WithdrawalRecord withdrawal =
        (booked.isUnpaid() ? orders.due(booked).withdrawal() : booked).withdrawal();
    Token token = committee.get().tokenBySymbol(withdrawal.token());
    ObjectNode json = ApiResponse.object();
    json.put("number", Long.toString(booked.id()));
    json.put("address", withdrawal.account());
    json.put("sequenceNumber", Long.toString(withdrawal.number()));
    json.put("to", withdrawal.visibleRecipient());
    json.put("amount", token == null ? "?" : token.format(withdrawal.amount()));
    json.put("token", withdrawal.token());
    json.put("endedAt", Instant.ofEpochMilli(booked.endedMillis()).toString());
    Long paidMillis = booked.paidMillis();
    json.put("status", booked.state().text());
    if (paidMillis != null) {
      json.put("paidAt", Instant.ofEpochMilli(paidMillis).toString());
      json.put("reference", booked.reference());
    } else if (!booked.reference().isEmpty()) {
      json.put("order", booked.reference());
    }
    json.put("certificate", withdrawal.certificate());
    return json;
  }
}
