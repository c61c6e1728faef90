package io.meshpay.gateway.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.site.Requests.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestsTest {
  private static final Requests.Key KEY = Requests.Key.of("key", "anna", "top-up", 5);
  private final SiteRefusal overLimit = new SiteRefusal("LIMIT", "too much");
  private final SiteRefusal wrongPin = new SiteRefusal("WRONG_PIN", "try again");

  @AutoClose private final InMemoryLedger database = new InMemoryLedger(() -> 0);
  private final PrimaryLedger ledger = database.open();
  private final Requests requests = newProcess();
  private long nanos;

  record Reply(int postings) {}

  private Requests newProcess() {
    return new Requests(
        ledger.transactions(),
        new KeyedLock((_, millis) -> nanos += TimeUnit.MILLISECONDS.toNanos(millis), () -> nanos),
        new WriteQuota(() -> nanos));
  }

  private int postings() throws LedgerException {
    return ledger.journal().after(0, 9).size();
  }

  private Reply pay() throws LedgerException {
    ledger.journal().post(new Posting(Posting.Kind.FLOAT, null, "drawer", "safe", "USD", 5, 0));
    return new Reply(postings());
  }

  private static Reply refuse(SiteRefusal refusal) throws SiteRefusal {
    throw refusal;
  }

  private Outcome<Reply> decide(Requests.Key key) throws Exception {
    return requests.decide(key, Reply.class, this::pay);
  }

  private void assertRefused(SiteRefusal expected, Executable request) throws Exception {
    int before = postings();
    SiteRefusal refusal = assertThrows(SiteRefusal.class, request);
    assertEquals(expected.code(), refusal.code());
    assertEquals(expected.getMessage(), refusal.getMessage());
    assertEquals(before, postings());
  }

  @Test
  void aRepeatGetsTheFirstReplyWithoutBeingPrepared() throws Exception {
    AtomicInteger repeats = new AtomicInteger();
    requests.beforeRepeat(repeats::incrementAndGet);
    assertEquals(new Outcome<>(new Reply(1), false), decide(KEY));
    requests.refuse(KEY, overLimit);

    assertEquals(
        new Outcome<>(new Reply(1), true),
        requests.prepareAndDecide(KEY, Reply.class, _ -> fail("prepared again")));
    assertEquals(1, repeats.get());
    assertRefused(
        SiteRefusal.keyReused(), () -> decide(Requests.Key.of("key", "anna", "top-up", 6)));
  }

  @Test
  void aFloodOfRefusalsStoresNoMoreAndChangesNoOutcome() throws Exception {
    for (int i = 0; i < WriteQuota.BURST_ROWS; i++) {
      requests.refuse(Requests.Key.of("flood" + i, "anna"), overLimit);
    }
    Requests.Key next = Requests.Key.of("next", "anna");
    Executable refused = () -> requests.decide(next, Reply.class, () -> refuse(overLimit));

    assertThrows(IOException.class, refused);
    assertFalse(requests.has(next.key()));
    assertRefused(overLimit, () -> decide(Requests.Key.of("flood0", "anna")));
    assertEquals(new Outcome<>(new Reply(1), false), decide(KEY));
    requests.refuse(Requests.Key.of("other", "bert"), overLimit);

    nanos += TimeUnit.SECONDS.toNanos(WriteQuota.ROW_INTERVAL_SECONDS);
    assertRefused(overLimit, refused);
    assertRefused(overLimit, () -> decide(next));
    assertThrows(
        IOException.class, () -> requests.refuse(Requests.Key.of("last", "anna"), overLimit));
  }

  @Test
  void aRefusalUndoesTheDecisionAndIsFinal() throws Exception {
    assertRefused(
        overLimit,
        () ->
            requests.decide(
                KEY,
                Reply.class,
                () -> {
                  pay();
                  throw overLimit;
                }));

    assertRefused(overLimit, () -> decide(KEY));
  }

  @Test
  void aMissingProofOrLoginIsNoOutcome() throws Exception {
    for (SiteRefusal each :
        List.of(
            SiteRefusal.ofProof("PIN_REQUIRED", "enter it"),
            new SiteRefusal(SiteRefusal.UNAUTHORIZED, "log in"))) {
      assertRefused(each, () -> requests.decide(KEY, Reply.class, () -> refuse(each)));
      assertRefused(each, () -> requests.unlessRefused(KEY, () -> refuse(each)));
    }
    assertFalse(requests.has(KEY.key()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFirstCommitOfTwoProcessesWins(boolean secondRefuses) throws Exception {
    Outcome<Reply> second =
        requests.prepareAndDecide(
            KEY,
            Reply.class,
            _ -> {
              newProcess().decide(KEY, Reply.class, this::pay);
              if (secondRefuses) {
                throw overLimit;
              }
              return this::pay;
            });

    assertEquals(new Outcome<>(new Reply(1), true), second);
    assertEquals(1, postings());
  }

  @Test
  void copiesOfARequestTakeTurns() throws Exception {
    requests.unlessRefused(KEY, () -> assertThrows(IOException.class, () -> decide(KEY)));

    assertEquals(0, postings());
  }

  @Test
  void anOpenedRequestIsResumedAfterAFailure() throws Exception {
    assertThrows(
        IOException.class,
        () ->
            requests.prepareAndDecide(
                KEY,
                Reply.class,
                attempt -> {
                  assertFalse(attempt.isResumed());
                  attempt.open();
                  throw new IOException("no quorum");
                }));

    assertResumes();
  }

  private void assertResumes() throws Exception {
    assertTrue(requests.has(KEY.key()));
    assertEquals(
        new Outcome<>(new Reply(1), false),
        requests.prepareAndDecide(
            KEY,
            Reply.class,
            attempt -> {
              assertTrue(attempt.isResumed());
              return this::pay;
            }));
  }

  @Test
  void anAdoptedRequestContinuesWhereItWas() throws Exception {
    Requests.Key replied = Requests.Key.of("other", "anna");
    requests.adopt(replied, new Reply(7));
    requests.adopt(KEY, null);

    assertEquals(new Outcome<>(new Reply(7), true), decide(replied));
    assertResumes();
  }

  @Test
  void aPaymentRunsUntilItsKeyIsRefused() throws Exception {
    assertEquals(new Reply(1), requests.unlessRefused(KEY, this::pay));
    assertRefused(overLimit, () -> requests.unlessRefused(KEY, () -> refuse(overLimit)));

    assertRefused(overLimit, () -> requests.unlessRefused(KEY, this::pay));
    assertEquals(new Reply(2), requests.unlessRefused(null, this::pay));
  }

  @Test
  void aRefusedProofIsNotCheckedAgainButAnotherIs() throws Exception {
    assertRefused(wrongPin, () -> payWithPin(null, "1111", () -> refuse(wrongPin)));
    assertRefused(wrongPin, () -> payWithPin(KEY, "1111", () -> refuse(wrongPin)));
    assertRefused(wrongPin, () -> payWithPin(KEY, "1111", () -> {}));

    assertEquals(new Reply(1), payWithPin(KEY, "2222", () -> {}));
  }

  private Reply payWithPin(Requests.@Nullable Key key, String pin, Requests.ProofCheck check)
      throws Exception {
    return requests.unlessRefused(
        key,
        () -> {
          requests.checkProof(key, salt -> salt + pin, check);
          return pay();
        });
  }
}
