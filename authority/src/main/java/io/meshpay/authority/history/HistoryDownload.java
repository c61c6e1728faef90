package io.meshpay.authority.history;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.net.Requests;
import io.meshpay.core.change.net.Scope;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Downloads every certificate that precedes an opening from the other members. The opening lists
 * each payer's next sequence number, so nothing can be left out unnoticed.
 *
 * <p>A valid certificate is not enough, because the keys of an ended epoch may have leaked, and
 * clients take this authority's history as proof of execution. An order therefore counts only if
 * members with more than f voting power return it. Not thread-safe.
 */
final class HistoryDownload {
  /** Payers that are fetched at once. Few, because the peers' clients share their queues. */
  private static final int WINDOW_PAYERS = 4;

  private static final int PAGE_CERTIFICATES = 256;
  private static final long ROUND_MICROS = 10_000_000;
  private static final long RETRY_MICROS_MIN = 1_000_000;
  private static final long RETRY_MICROS_MAX = 3_600_000_000L;

  /** The sequence numbers below {@code end} that one payer has used. */
  record Payer(PublicKey account, long end) {}

  /**
   * How far a download has come.
   *
   * @param started the number of payers that are complete or in {@code partial}
   */
  record Position(int started, List<Partial> partial) {
    static final Position START = new Position(0, List.of());

    /** A payer, by index, whose certificates are stored below the number {@code next}. */
    record Partial(int payer, long next, long sortMicros) {}

    static Position parse(byte[] bytes) throws InvalidChangeException {
      return bytes.length == 0
          ? START
          : FieldReader.parse(
              bytes,
              "position of the download",
              in ->
                  new Position(
                      in.i32(),
                      in.list(
                          WINDOW_PAYERS, each -> new Partial(each.i32(), each.i64(), each.i64()))));
    }

    byte[] toBytes() {
      return new FieldWriter()
          .i32(started)
          .list(partial, (each, out) -> out.i32(each.payer).i64(each.next).i64(each.sortMicros))
          .toBytes();
    }

    /** Returns how many sequence numbers are stored. */
    long obtained(List<Payer> payers) {
      return payers.stream().limit(started).mapToLong(Payer::end).sum()
          - partial.stream().mapToLong(each -> payers.get(each.payer).end - each.next).sum();
    }
  }

  /** Receives each payer's certificates in sequence, interleaved with those of other payers. */
  interface Sink {
    /**
     * Stores a certificate.
     *
     * @param sortMicros the order's timestamp, raised so that it never falls for one payer
     */
    void add(Certificate certificate, long sortMicros);
  }

  private final CertificateCheck check;
  private final Committee committee;
  private final int self;
  private final long openingEpoch;
  private final Requests requests;
  private final List<Payer> payers;
  private final Sink sink;
  private final List<Fetch> active = new ArrayList<>();
  private int started;
  private boolean hasStalled;

  /**
   * @param check for the current committee, whose members are asked
   * @param openingEpoch only certificates of earlier epochs are wanted
   */
  HistoryDownload(
      CertificateCheck check,
      int self,
      long openingEpoch,
      Requests requests,
      List<Payer> payers,
      Position from,
      Sink sink) {
    this.check = check;
    this.self = self;
    this.openingEpoch = openingEpoch;
    this.requests = requests;
    this.payers = payers;
    this.sink = sink;
    committee = check.committee();
    started = from.started;
    from.partial.forEach(this::start);
    fillWindow();
  }

  boolean isComplete() {
    return active.isEmpty();
  }

  /**
   * Returns the position after the certificates that the sink has. Do not call it from the sink.
   */
  Position position() {
    return new Position(
        started,
        active.stream()
            .map(each -> new Position.Partial(each.index, each.next, each.sortMicros))
            .toList());
  }

  /** Returns whether too few members have served some certificate for about a minute. */
  boolean hasStalled() {
    return hasStalled;
  }

  private void fillWindow() {
    while (active.size() < WINDOW_PAYERS && started < payers.size()) {
      start(new Position.Partial(started++, 0, 0));
    }
  }

  private void start(Position.Partial from) {
    active.add(new Fetch(from));
    active.getLast().ask(from.next);
  }

  private final class Fetch {
    private final int index;
    private final Payer payer;

    /** The current round's pages, by member. */
    private final Map<Integer, List<Certificate>> pages = new TreeMap<>();

    private Scope round = new Scope();
    private long next;

    /** The first number that the current round asks for. Earlier certificates are ignored. */
    private long first;

    private long sortMicros;
    private long retryMicros = RETRY_MICROS_MIN;

    Fetch(Position.Partial from) {
      index = from.payer;
      payer = payers.get(index);
      next = from.next;
      sortMicros = from.sortMicros;
    }

    void ask(long from) {
      first = from;
      round.cancel();
      round = new Scope();
      pages.clear();
      for (int each = 0; each < committee.members().size(); each++) {
        int member = each;
        if (member != self) {
          requests.call(
              round,
              committee.members().get(member),
              id -> new SyncRequest(id, payer.account(), from, PAGE_CERTIFICATES),
              response -> onResponse(member, response));
        }
      }
      requests.after(round, ROUND_MICROS, this::onFruitlessRound);
    }

    private boolean onResponse(int member, Message.Response response) {
      if (response instanceof SyncResponse page) {
        pages.put(member, page.certificates());
      } else if (response instanceof ErrorMessage error
          && error.code() == ErrorCode.HISTORY_UNAVAILABLE) {
        pages.put(member, List.of());
      } else {
        return false;
      }
      long before = next;
      for (Certificate found = agreed(); found != null; found = agreed()) {
        take(found);
      }
      if (next == payer.end()) {
        round.cancel();
        active.remove(this);
        fillWindow();
      } else if (next > before) {
        retryMicros = RETRY_MICROS_MIN;
        ask(next);
      } else if (pages.size() == committee.members().size() - 1) {
        onFruitlessRound();
      }
      return true;
    }

    private void take(Certificate certificate) {
      Order order = certificate.order();
      sortMicros = Math.max(sortMicros, order.timestampMicros());
      sink.add(certificate, sortMicros);
      next = order.sequenceNumber() + 1;
    }

    /** A thaw spends two numbers, and only some members may have executed a transfer before it. */
    private void onFruitlessRound() {
      if (first == next && offered().anyMatch(this::thawsNext)) {
        ask(next + 1);
        return;
      }
      round.cancel();
      round = new Scope();
      requests.after(round, retryMicros, () -> ask(next));
      hasStalled |= retryMicros >= 32 * RETRY_MICROS_MIN;
      retryMicros = Math.min(2 * retryMicros, RETRY_MICROS_MAX);
    }

    /** Returns the certificate that spends the next number, if enough members have returned it. */
    private @Nullable Certificate agreed() {
      List<Certificate> direct =
          offered().filter(each -> each.order().sequenceNumber() == next).toList();
      return (direct.isEmpty() ? offered().filter(this::thawsNext) : direct.stream())
          .filter(each ->
              VotingPower.exceedsFaulty(committee, member -> hasOffered(member, each.order())))
          .filter(each -> check.checkAnyEpoch(each).isValid())
          .findFirst()
          .orElse(null);
    }

    private Stream<Certificate> offered() {
      return pages.values().stream()
          .flatMap(List::stream)
          .filter(each ->
              each.epoch() < openingEpoch
                  && each.order().sequenceNumber() >= first
                  && each.order().sequenceNumber() < payer.end()
                  && each.order().payer().equals(payer.account()));
    }

    private boolean hasOffered(int member, Order order) {
      return pages.getOrDefault(member, List.of()).stream()
          .anyMatch(each -> each.order().equals(order));
    }

    private boolean thawsNext(Certificate certificate) {
      return certificate.order() instanceof ThawOrder thaw && thaw.thawedSequenceNumber() == next;
    }
  }
}
