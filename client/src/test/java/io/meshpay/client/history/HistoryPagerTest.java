package io.meshpay.client.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.AuthorityAnswer;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryOutcome.Answered;
import io.meshpay.client.flow.HistoryOutcome.NoAnswer;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class HistoryPagerTest {
  private static final int AUTHORITY = 2;
  private static final TestCommittee COMMITTEE = TestCommittee.of(1, 1, 1, 1);
  private static final PublicKey PAYEE = TestCommittee.key(2).publicKey();
  private static final Certificate PAID =
      COMMITTEE.certificate(COMMITTEE.order(TestCommittee.key(1), PAYEE, 1, 0), 0, 1, 2);
  private static final HistoryQuestion FIRST = question(HistoryQuestion.ANY, 0, 5);
  private static final NoAnswer PRUNED =
      failure(AuthorityAnswer.State.REFUSED, ErrorCode.HISTORY_UNAVAILABLE);
  private static final NoAnswer SILENT = failure(AuthorityAnswer.State.SILENT, null);

  private final List<HistoryQuestion> asked = new ArrayList<>();

  private static HistoryQuestion question(int authority, long before, int paymentsMax) {
    return new HistoryQuestion(PAYEE, HistoryRoles.RECEIVED, authority, before, paymentsMax);
  }

  private static NoAnswer failure(AuthorityAnswer.State state, @Nullable ErrorCode code) {
    return new NoAnswer(List.of(new AuthorityAnswer(AUTHORITY, state, code)));
  }

  private static Answered page(long next, boolean lacksOlder, long... positions) {
    List<ExecutedPayment> payments =
        Arrays.stream(positions).mapToObj(each -> new ExecutedPayment(each, PAID)).toList();
    return new Answered(AUTHORITY, payments, next, lacksOlder);
  }

  /** Returns a source that fails the test if it is asked for more than these outcomes. */
  private HistoryPager.Source serving(HistoryOutcome... outcomes) {
    Iterator<HistoryOutcome> each = List.of(outcomes).iterator();
    return question -> {
      asked.add(question);
      return each.next();
    };
  }

  private HistoryOutcome readAll(HistoryOutcome... outcomes) throws IOException {
    return HistoryPager.readAll(serving(outcomes), FIRST, _ -> true);
  }

  @Test
  void asksTheFirstResponderForLaterPages() throws IOException {
    HistoryPager pager = new HistoryPager(serving(page(9, false, 9), page(0, false, 4)), FIRST, 50);
    assertEquals(page(9, false, 9), pager.next());
    assertEquals(page(0, false, 4), pager.next());
    assertNull(pager.next());
    assertEquals(List.of(FIRST, question(AUTHORITY, 9, 50)), asked);
  }

  @Test
  void stopsAfterAPageThatMakesNoProgress() throws IOException {
    assertEquals(page(7, false, 9), readAll(page(9, false, 9), page(7, false)));
    assertEquals(page(9, false, 9, 9), readAll(page(9, false, 9), page(9, false, 9)));
  }

  @Test
  void keepsThePagesBeforePrunedHistoryButNotThoseBeforeSilence() throws IOException {
    assertEquals(page(9, true, 9), readAll(page(9, true, 9)));
    assertEquals(page(9, true, 9), readAll(page(9, false, 9), PRUNED));
    assertEquals(SILENT, readAll(page(9, false, 9), SILENT));
    assertEquals(PRUNED, readAll(PRUNED));
  }

  @Test
  void onlyANamedAuthorityCanEndTheHistoryAsPruned() throws IOException {
    HistoryPager any = new HistoryPager(serving(PRUNED), FIRST);
    assertEquals(PRUNED, any.next());
    assertFalse(any.isPruned());

    HistoryPager named = new HistoryPager(serving(PRUNED), question(AUTHORITY, 0, 5));
    assertEquals(PRUNED, named.next());
    assertTrue(named.isPruned());
    assertEquals(List.of(), named.silentAuthorities());
  }
}
