package io.meshpay.gateway.http;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code /withdrawals} resource of the HTTP API: lists withdrawals, and records that their
 * recipients were paid.
 */
final class WithdrawalResource implements LedgerResource {
  private static final String PAID = "/paid";
  private static final String CLAIM = "/claim";

  private final WithdrawalRepository withdrawals;
  private final Supplier<Committee> committee;
  private final DepositWorker worker;

  WithdrawalResource(
      WithdrawalRepository withdrawals, Supplier<Committee> committee, DepositWorker worker) {
    this.withdrawals = withdrawals;
    this.committee = committee;
    this.worker = worker;
  }

  @Override
  public List<ObjectNode> after(long number, int entriesMax) throws LedgerException {
    // A consumer sees each entry once, so the feed stops at a pending entry until it has its
    // outcome.
    return withdrawals.after(number, entriesMax).stream()
        .takeWhile(each -> each.state() != State.PENDING)
        .map(this::write)
        .toList();
  }

  @Override
  public List<ObjectNode> ofAddress(String address, long number, int entriesMax)
      throws LedgerException {
    return withdrawals.ofAccount(CreditJson.address(address), number, entriesMax).stream()
        .map(this::write)
        .toList();
  }

  @Override
  public ApiResponse get(String id) throws LedgerException {
    BookedWithdrawal found = find(id);
    return found == null
        ? ApiResponse.error(ApiResponse.NOT_FOUND, "no withdrawal has this number")
        : new ApiResponse(ApiResponse.OK, write(found));
  }

  private @Nullable BookedWithdrawal find(String id) throws LedgerException {
    long number;
    try {
      number = Long.parseLong(id);
    } catch (NumberFormatException e) {
      return null;
    }
    List<BookedWithdrawal> next = number < 1 ? List.of() : withdrawals.after(number - 1, 1);
    return next.isEmpty() || next.getFirst().id() != number ? null : next.getFirst();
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
    if (isClaim) {
      return claim(found.id(), reference);
    }
    if (!withdrawals.paid(found.id(), reference) && !isAlreadyRecorded(found, reference)) {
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

  private ApiResponse claim(long id, String reference) throws LedgerException {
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
    boolean isNew = withdrawals.claimPayout(id, reference);
    // Read after the update, because a concurrent copy of this request may have won.
    BookedWithdrawal now = withdrawals.after(id - 1, 1).getFirst();
    if (now.state() == State.PAID && now.reference().equals(reference)) {
      return new ApiResponse(isNew ? ApiResponse.CREATED : ApiResponse.OK, write(now));
    }
    return ApiResponse.error(
        ApiResponse.CONFLICT,
        "do not pay this withdrawal: it is "
            + (now.isPayable() ? "in a bank order" : now.state().text()));
  }

  private static boolean isAlreadyRecorded(BookedWithdrawal found, String reference) {
    return found.paidMillis() != null && found.reference().equals(reference);
  }

  private static String reference(byte[] body) {
    JsonNode json;
    try {
      json = body.length == 0 ? ApiResponse.object() : JsonMapper.shared().readTree(body);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(
          "the request body is not valid JSON: " + e.getOriginalMessage(), e);
    }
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

  private ObjectNode write(BookedWithdrawal booked) {
    WithdrawalRecord withdrawal = booked.withdrawal();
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
