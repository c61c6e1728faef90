package io.meshpay.pipeline.lanes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import io.meshpay.protocol.crypto.SignatureBatch;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that JIT-compiled verification allocates nothing, with and without cached tables. Runs in
 * a JVM that uses a single vector width, as an authority does, because only then does the compiler
 * keep vectors in registers.
 */
@Tag("slow")
final class AllocationTest {
  private static final int ENTRIES = 32;

  /** JIT compilation takes 1,000 to 4,000 batches on an idle machine. */
  private static final int BATCHES_MAX = 30_000;

  private static final int BATCHES_WITHOUT = 100;

  @Tag("system")
  @ParameterizedTest
  @ValueSource(strings = {"1", "4000000"})
  void verifyingAllocatesNothing(String tableBytesMax) {
    assumeTrue(LaneWidth.BITS_512.isSupported() || LaneWidth.BITS_256.isSupported());
    // Escape analysis depends on inlining, which these flags limit.
    Path flags = Path.of(System.getProperty("meshpay.root"), ".mvn", "meshpay.jvmargs");
    String output = ChildJvm.output(List.of("@" + flags), Verifying.class, tableBytesMax);
    assertEquals("0 bytes a batch", output.lines().toList().getLast());
  }

  /** Verifies until allocation stops, and prints the bytes allocated by the last batch. */
  static final class Verifying {
    private Verifying() {}

    public static void main(String[] arguments) {
      ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      LaneWidth width = LaneWidth.BITS_512.isSupported() ? LaneWidth.BITS_512 : LaneWidth.BITS_256;
      LaneVerifier verifier =
          new LaneVerifier(
              width, Long.parseLong(arguments[0]), new Random(1), WorkSharingPool.NONE);
      SignatureBatch batch = new SignatureBatch(ENTRIES);
      for (SignatureCase each : SignatureCase.valid(new Random(1), ENTRIES, ENTRIES)) {
        each.addTo(batch);
      }
      long allocated = 0;
      int without = 0;
      for (int i = 0; i < BATCHES_MAX && without < BATCHES_WITHOUT; i++) {
        long before = threads.getCurrentThreadAllocatedBytes();
        verifier.verify(batch);
        allocated = threads.getCurrentThreadAllocatedBytes() - before;
        without = allocated == 0 ? without + 1 : 0;
      }
      System.out.println(allocated + " bytes a batch");
    }
  }
}
