package io.meshpay.protocol.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.message.LinkDownload.Result;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LinkDownloadTest {
  /** Twenty members make a link of three chunks. */
  private static final CommitteeChain CHAIN =
      TestCommittee.of(LongStream.generate(() -> 1).limit(20).toArray()).next().committee().chain();

  private static final byte[] LINK = CHAIN.links().getFirst().toBytes();

  private final LinkDownload download = new LinkDownload(1);

  private LinkResponse nextChunk() {
    return LinkResponse.of(CHAIN, download.nextRequest(7));
  }

  @Test
  void reassemblesChunksAndIgnoresDuplicates() {
    for (Result expected : new Result[] {Result.MORE, Result.MORE, Result.COMPLETE}) {
      assertThrows(IllegalStateException.class, download::bytes);
      LinkResponse chunk = nextChunk();
      assertTrue(MessageCodec.encode(chunk).length <= Frames.DATAGRAM_BYTES_MAX);
      assertEquals(expected, download.accept(chunk));
      assertEquals(Result.IGNORED, download.accept(chunk));
    }
    assertArrayEquals(LINK, download.bytes());
  }

  @Test
  void epochWithoutLinkGetsOnlyTheNewestEpoch() {
    for (long epoch : new long[] {Long.MIN_VALUE, 0, 2, Long.MAX_VALUE}) {
      LinkResponse response = LinkResponse.of(CHAIN, new LinkRequest(7, epoch, 5));
      assertEquals(new LinkResponse(7, 2, 0, 0, new byte[0]), response);
      assertEquals(Result.NONE, download.accept(response));
    }
  }

  @Test
  void offsetPastTheEndGetsNoBytes() {
    assertEquals(
        new LinkResponse(7, 2, LINK.length, LINK.length, new byte[0]),
        LinkResponse.of(CHAIN, new LinkRequest(7, 1, Integer.MAX_VALUE)));
  }

  @Test
  void startsAgainAfterOversizedShortOrContradictingChunk() {
    byte[] full = new byte[LinkResponse.CHUNK_BYTES_MAX];
    assertEquals(
        Result.INVALID,
        download.accept(new LinkResponse(7, 2, CommitteeLink.BYTES_MAX + 1, 0, full)));
    assertEquals(Result.INVALID, download.accept(new LinkResponse(7, 2, 2, 0, new byte[1])));
    assertEquals(Result.MORE, download.accept(nextChunk()));
    assertEquals(
        Result.INVALID,
        download.accept(new LinkResponse(7, 2, LINK.length + 1, full.length, full)));
    assertEquals(0, download.nextRequest(7).offset());
  }

  @Test
  void randomChunksKeepTheDownloadWithinItsLimit() {
    Random random = Seed.random();
    int[] totals = {0, 1, 1_024, 1_025, 3_000, CommitteeLink.BYTES_MAX, Integer.MAX_VALUE};
    LinkDownload fuzzed = download;
    int total = 0;
    int completed = 0;
    for (int i = 0; i < 10_000; i++) {
      total = random.nextInt(8) == 0 ? totals[random.nextInt(totals.length)] : total;
      int offset = Math.min(total, random.nextInt(8) == 0 ? 0 : fuzzed.nextRequest(7).offset());
      int length = Math.min(total - offset, LinkResponse.CHUNK_BYTES_MAX - random.nextInt(9) / 8);
      if (fuzzed.accept(new LinkResponse(7, 2, total, offset, new byte[length]))
          == Result.COMPLETE) {
        assertEquals(total, fuzzed.bytes().length);
        fuzzed = new LinkDownload(1);
        completed++;
      }
      assertTrue(fuzzed.nextRequest(7).offset() <= CommitteeLink.BYTES_MAX);
    }
    assertTrue(completed > 0);
  }
}
