package io.meshpay.simulator.replica;

import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.commit.LocalCommit;
import io.meshpay.pipeline.request.AuxiliaryService;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.engine.SimulatorMessages;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A simulated committee whose authorities run the production pipeline, respond immediately and
 * never fail. Used by simulations that study client mobility and the network.
 */
public final class FaultFreeCommittee {
  private static final int SLOTS = 8;
  private static final int BATCH_SLOTS_MAX = 4;

  private final SimulatedGenesis genesis;
  private final SignatureMode signatures;
  private final List<Authority> authorities = new ArrayList<>();

  private FaultFreeCommittee(SimulatedGenesis genesis, SignatureMode signatures) {
    this.genesis = genesis;
    this.signatures = signatures;
  }

  /**
   * Creates a committee.
   *
   * @param accounts the number of accounts, all with the same funds
   * @param epochMicros the clock of all authorities
   */
  public static FaultFreeCommittee open(
      int authorities, int accounts, SeededRandom seededRandom, LongSupplier epochMicros)
      throws IOException {
    // The first account belongs to a gateway.
    return open(
        SimulatedGenesis.of(authorities, accounts + 1),
        SignatureMode.QUICK,
        seededRandom,
        epochMicros);
  }

  /** Creates the committee of a genesis. */
  public static FaultFreeCommittee open(
      SimulatedGenesis genesis,
      SignatureMode signatures,
      SeededRandom seededRandom,
      LongSupplier epochMicros)
      throws IOException {
    FaultFreeCommittee committee = new FaultFreeCommittee(genesis, signatures);
    for (int i = 0; i < genesis.members().size(); i++) {
      committee.authorities.add(committee.new Authority(i, seededRandom, epochMicros));
    }
    return committee;
  }

  public Committee committee() {
    return genesis.committee();
  }

  /** Returns the signer of an account, by zero-based index. */
  public Signer signer(int account) {
    return signatures.signer(genesis.wallets().get(account + 1));
  }

  /** Returns a new verifier for the simulated signatures. */
  public SignatureVerifier verifier() {
    return signatures.verifier();
  }

  /** Sends a request to an authority and returns its responses synchronously. */
  public List<Message.Response> call(int authority, Message.Request request) {
    return call(authority, SimulatorMessages.encode(request)).stream()
        .map(SimulatorMessages::response)
        .toList();
  }

  /** Like {@link #call(int, Message.Request)}, with encoded messages. */
  public List<byte[]> call(int authority, byte[] request) {
    return authorities.get(authority).call(request);
  }

  private final class Authority implements Link {
    private final SteppedPipeline opened;
    private final FrameReceiver receiver;
    private final int messageBytesMax;
    private final List<byte[]> responses = new ArrayList<>();

    Authority(int index, SeededRandom seededRandom, LongSupplier epochMicros) throws IOException {
      messageBytesMax = MessageLimits.of(committee(), 1).messageBytesMax();
      SplittableRandom random = seededRandom.streamFor("authority-" + (index + 1));
      SimulatedAuthorityStorage storage =
          new SimulatedAuthorityStorage(
              new SimulatedMachine(random),
              "",
              EpochStart.of(genesis),
              index,
              messageBytesMax,
              random);
      Lifecycle lifecycle = storage.newLifecycle(Lifecycle.Mode.SINGLE, Lifecycle.Start.WITNESSED);
      Signer signer = signatures.signer(genesis.members().get(index));
      opened =
          SteppedPipeline.open(
              storage.recover(lifecycle),
              new AuthorityIdentity(committee(), index, signer),
              verifier(),
              new PipelineLimits(SLOTS, messageBytesMax, BATCH_SLOTS_MAX, 1, false),
              epochMicros,
              new FailureListeners(
                  broken -> {
                    throw new IllegalStateException(
                        "unexpected disk failure in a fault-free committee", broken);
                  },
                  failure -> {}),
              LocalCommit::new);
      lifecycle.attach(opened);
      var _ = lifecycle.beginVoting();
      opened.pipeline().setWithdrawing(true);
      receiver =
          opened
              .pipeline()
              .receiver(
                  Map.of(
                      AuxiliaryService.HISTORY,
                      new SimulatedHistoryService(storage, opened.pipeline(), List.of())));
    }

    List<byte[]> call(byte[] request) {
      receiver.onFrame(this, new UnsafeBuffer(request), 0, request.length);
      opened.driver().run();
      List<byte[]> given = List.copyOf(responses);
      responses.clear();
      return given;
    }

    @Override
    public int messageBytesMax() {
      return messageBytesMax;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      byte[] message = new byte[length];
      buffer.getBytes(offset, message);
      responses.add(message);
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {}
  }
}
