package io.meshpay.system.released;

import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that this build continues an event of 1.2.0 whose treasurer has booked a bank charge. */
@Isolated("its fixed ports are among those from which other tests choose free ones")
final class ReleasedReconciliationIT extends ReleasedEventFixture {
  @BeforeEach
  void unpackSite() throws IOException {
    unpackArchive("1.2.0/reconciled-site.zip");
  }

  @Test
  void theEventContinuesAndIsFinalized() throws Exception {
    try (TestSite event = startAuthorities()) {
      event.launchWitnesses(WITNESSES);
      event.start();
      assertFigures(event);
      assertRequestsAreRepeats(event);
      finalizeUpgrade(event);
    }
  }

  static List<Boolean> withAndWithoutBackup() {
    return LongRun.pick(List.of(), List.of(true, false));
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("withAndWithoutBackup")
  void aReplacementDeskGetsEverythingFromTheWitnesses(boolean hasBackup) throws Exception {
    assertReplacementDeskGetsEverything(hasBackup);
  }
}
