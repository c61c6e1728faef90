package io.meshpay.authority.peer;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * An authority as a link of chains: a payment goes from one authority to the next and gets a vote
 * at each, the one that completes the quorum executes it, and so does each on the way back. The
 * last one also brings the certificate to those who weren't asked. A committee of four needs 6
 * messages so instead of 16, and only two of them go all the way to the payer. For one thread.
 *
 * <p>Nothing is decided here: orders and certificates go through the pipeline like a client's. Nor
 * is a chain repaired that breaks: its payer then asks each authority himself.
 *
 * <p>One multicast of the order would save less. Every radio of the mesh repeats it, at the lowest
 * rate and without acknowledgements, and every member could read it.
 */
public final class Chains {
  /** Longer than any client waits for a chain. */
  static final long ANSWER_MICROS_MAX = TimeUnit.SECONDS.toMicros(2);

  /** Far from the ids of all else that an authority asks the others. */
  private static final long FIRST_REQUEST_ID = 1L << 61;

  /** This authority's pipeline, which answers everything, on the thread that asks. */
  public interface Own {
    void vote(long epoch, TransferOrder order, Consumer<Message.Response> answer);

    void execute(Certificate certificate, Consumer<Message.Response> answer);
  }

  /** What this authority knows of the others. */
  public interface Others {
    /** Whether one has told lately that it is alive. */
    boolean isHeard(int authority);

    /** This authority lacks something that this one claims to have; it may be no member. */
    void fetchFrom(int authority);

    /** Certificates come with heartbeats in this committee. */
    void expectGossip();
  }

  /** The ways to the others, and the clock. */
  public interface Surroundings {
    /** Sends in a way that takes little air; it may get lost. */
    void sendDatagram(int authority, Message message);

    /** Sends in one piece, in a way that repeats what gets lost. */
    void sendTogether(int authority, List<Message> messages);

    /** Microseconds since any moment. */
    long nowMicros();
  }

  private record Awaited(
      int authority,
      Message.Request request,
      long untilMicros,
      Consumer<Message.Response> answer) {}

  private final Committee committee;
  private final int self;
  private final Own own;
  private final Others others;
  private final CertificateGossip gossip;
  private final Surroundings surroundings;

  /** By request id, the oldest first. */
  private final SequencedMap<Long, Awaited> awaited = new LinkedHashMap<>();

  private long requestIds = FIRST_REQUEST_ID;

  public Chains(Committee committee, int self, Own own, Others others, Surroundings surroundings) {
    this.committee = committee;
    this.self = self;
    this.own = own;
    this.others = others;
    this.surroundings = surroundings;
    gossip = new CertificateGossip(committee, self, own, others, surroundings);
  }

  /** What reaches those who weren't asked. */
  public CertificateGossip gossip() {
    return gossip;
  }

  /**
   * Takes a request of anybody, and answers it exactly once. {@link ChainMessages} limits how many.
   */
  public void onRequest(ChainRequest request, Consumer<Message.Response> answer) {
    new Passage(request, answer).begin();
  }

  /** Takes what another authority answers, to this or to something else. */
  public void onAnswer(int authority, Message.Response answer) {
    Awaited asked = awaited.get(answer.requestId());
    if (asked != null && asked.authority == authority) {
      awaited.remove(answer.requestId());
      asked.answer.accept(answer);
    }
  }

  /** To be called when it is {@link #wakeAtMicros}, or later. */
  public void onTime() {
    while (wakeAtMicros() <= surroundings.nowMicros()) {
      Awaited late = awaited.pollFirstEntry().getValue();
      late.answer.accept(refusal(late.request, ErrorCode.PARTITIONED, 0));
    }
  }

  /** When there is something to do without any message. */
  public long wakeAtMicros() {
    return awaited.isEmpty() ? Peer.NEVER : awaited.firstEntry().getValue().untilMicros;
  }

  private void ask(int authority, Message.Request request, Consumer<Message.Response> answer) {
    long untilMicros = surroundings.nowMicros() + ANSWER_MICROS_MAX;
    awaited.put(request.requestId(), new Awaited(authority, request, untilMicros, answer));
    surroundings.sendDatagram(authority, request);
  }

  static ErrorMessage refusal(Message.Request request, ErrorCode code, long detail) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), detail);
  }

  /** One payment's way through this authority. */
  private final class Passage {
    private final ChainRequest request;
    private final Consumer<Message.Response> answer;

    /** Those of the request, then this authority's, then those of the ones after it. */
    private final List<SignedLeaf> votes;

    private final List<SignedLeaf> acknowledgements = new ArrayList<>();

    /** Who has been asked, up to this authority. */
    private final BitSet asked = new BitSet();

    Passage(ChainRequest request, Consumer<Message.Response> answer) {
      this.request = request;
      this.answer = answer;
      votes = new ArrayList<>(request.votes());
    }

    void begin() {
      asked.set(self);
      for (SignedLeaf vote : votes) {
        int authority = vote.authority();
        if (committee.member(authority) == null) {
          refuse(ErrorCode.UNKNOWN_AUTHORITY, authority);
          return;
        }
        if (asked.get(authority)) {
          refuse(ErrorCode.VOTES_OUT_OF_ORDER, authority);
          return;
        }
        asked.set(authority);
      }
      if (power(asked.stream()) + power(rest()) < committee.quorum()) {
        refuse(ErrorCode.PARTITIONED, 0);
      } else {
        own.vote(request.epoch(), request.order(), expect(TransferResponse.class, this::onVoted));
      }
    }

    private void onVoted(TransferResponse response) {
      votes.add(response.vote());
      if (power(asked.stream()) >= committee.quorum()) {
        execute(certificate -> rest().forEach(other -> gossip.bring(other, certificate)));
      } else {
        rest().findFirst().ifPresentOrElse(this::passOn, () -> refuse(ErrorCode.PARTITIONED, 0));
      }
    }

    private void passOn(int next) {
      ask(
          next,
          new ChainRequest(++requestIds, request.epoch(), request.order(), votes),
          expect(ChainResponse.class, this::onReturned));
    }

    private void onReturned(ChainResponse response) {
      votes.addAll(response.votes());
      acknowledgements.addAll(response.acknowledgements());
      execute(_ -> {});
    }

    /**
     * @param onValid gets the certificate once the pipeline has verified it
     */
    private void execute(Consumer<Certificate> onValid) {
      Certificate certificate = Certificate.of(committee, request.order(), votes, 0);
      own.execute(
          certificate,
          expect(
              ConfirmationResponse.class,
              executed -> {
                acknowledgements.addFirst(executed.acknowledgement());
                List<SignedLeaf> added = votes.subList(request.votes().size(), votes.size());
                answer.accept(new ChainResponse(request.requestId(), added, acknowledgements));
                onValid.accept(certificate);
              }));
    }

    /**
     * Who is there and hasn't been asked, round the committee from this authority on: so each is
     * left out by a chain that begins right after it, and a client finds a way round one that only
     * pretends to work.
     */
    private IntStream rest() {
      int members = committee.members().size();
      return IntStream.range(self + 1, self + members)
          .map(index -> index % members)
          .filter(other -> !asked.get(other) && others.isHeard(other));
    }

    private long power(IntStream authorities) {
      return authorities.mapToLong(each -> committee.members().get(each).votingPower()).sum();
    }

    /** Goes on with an answer of this kind; any other ends the chain. */
    private <T> Consumer<Message.Response> expect(Class<T> kind, Consumer<T> next) {
      return response -> {
        if (kind.isInstance(response)) {
          next.accept(kind.cast(response));
        } else if (response instanceof ErrorMessage error) {
          refuse(error.code(), error.detail());
        } else {
          refuse(ErrorCode.PARTITIONED, 0);
        }
      };
    }

    private void refuse(ErrorCode code, long detail) {
      answer.accept(refusal(request, code, detail));
    }
  }
}
