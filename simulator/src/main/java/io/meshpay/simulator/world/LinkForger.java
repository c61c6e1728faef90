package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.value.Signature;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;

/** Answers link requests with links that no node may accept. */
final class LinkForger {
  private static final AuthorityMember USURPER =
      new AuthorityMember(
          "usurper", SimulatedGenesis.key('u', 0).publicKey(), SimulatedGenesis.endpoint(0), 1);

  private LinkForger() {}

  /**
   * @param chain what the answering machine knows
   */
  static LinkResponse answer(
      SimulatedWorld world, CommitteeChain chain, LinkRequest request, SplittableRandom random) {
    Committee asker = chain.of(request.epoch());
    if (asker == null) {
      return LinkResponse.of(chain, request);
    }
    CommitteeLink genuine = chain.linkFrom(request.epoch());
    Committee retired = chain.of(request.epoch() - 1);
    byte[] link;
    if (genuine != null && random.nextBoolean()) {
      link = genuine.toBytes();
      if (random.nextBoolean()) {
        link = Arrays.copyOf(link, 1 + random.nextInt(link.length - 1));
      } else {
        link[random.nextInt(link.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      }
    } else if (retired != null && random.nextBoolean()) {
      // Leaked keys can fork an epoch that the requester has left. Forking its current epoch is a
      // known limit.
      link =
          world.has(Fault.LEAKED_KEYS)
              ? seal(world, retired, _ -> true).toBytes()
              : requireNonNull(chain.linkFrom(retired.epoch())).toBytes();
    } else {
      // It is possible that no machine has started the requester's epoch yet.
      boolean hasStarted = asker.epoch() <= world.epoch().committee().epoch();
      link =
          seal(
                  world,
                  asker,
                  member -> hasStarted && !world.epoch(asker.epoch()).checker().isHonest(member))
              .toBytes();
    }
    int from = Math.min(request.offset(), link.length);
    byte[] chunk =
        Arrays.copyOfRange(link, from, Math.min(link.length, from + LinkResponse.CHUNK_BYTES_MAX));
    return new LinkResponse(request.requestId(), request.epoch() + 1, link.length, from, chunk);
  }

  /** Returns a link in which the members whose keys are not available have a wrong signature. */
  private static CommitteeLink seal(SimulatedWorld world, Committee base, IntPredicate hasKey) {
    Committee draft =
        base.successor(
            base.id(), List.of(USURPER), base.gateways(), base.retiredGateways(), base.tokens());
    byte[] message = CommitteeLink.sealMessage(draft, base.id());
    List<CommitteeLink.Seal> seals = new ArrayList<>();
    for (int member = 0; member < base.members().size(); member++) {
      Signature signature =
          hasKey.test(member)
              ? world.signerOf(base.members().get(member).key()).sign(message)
              : Signature.of(new byte[Signature.BYTES]);
      seals.add(new CommitteeLink.Seal(member, signature));
    }
    return CommitteeLink.of(draft, base.id(), seals);
  }
}
