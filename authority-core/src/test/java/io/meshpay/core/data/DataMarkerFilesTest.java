package io.meshpay.core.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DataMarkerFilesTest {
  private static final Path DATA = Path.of("/data");

  private final SimulatedDiskTree disk = new SimulatedDiskTree(Seed.splittable());
  private final DataMarkerFiles markers = new DataMarkerFiles(disk, DATA, true);

  @Test
  void readOnlyDirectoryRefusesEveryWrite() throws IOException {
    DataMarkerFiles readOnly = new DataMarkerFiles(disk, DATA, false);
    assertThrows(IllegalStateException.class, readOnly::markBackup);
    assertThrows(IllegalStateException.class, readOnly::markVoting);
    assertThrows(IllegalStateException.class, readOnly::removeCleanStop);
    assertEquals(Map.of(), disk.contents());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {DataMarkerFiles.IDENTITY, DataMarkerFiles.ACCOUNTS, DataMarkerFiles.JOURNAL})
  void anySignOfDataCountsAsInitialised(String name) throws IOException {
    assertTrue(markers.isUninitialised());
    markers.write(name, "");
    assertFalse(markers.isUninitialised());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void startReservesSpaceForTheMarkersOfItsStop(boolean wasClean) throws IOException {
    if (wasClean) {
      markers.write(DataMarkerFiles.CLEAN_STOP, "the last stop");
    }
    markers.removeCleanStop();
    markers.writeIds(List.of("id"));
    assertFalse(disk.exists(DATA.resolve(DataMarkerFiles.CLEAN_STOP)));
    assertTrue(disk.exists(DurableFiles.draftOf(DATA.resolve(DataMarkerFiles.CLEAN_STOP))));
    assertTrue(disk.exists(DurableFiles.draftOf(DATA.resolve(DataMarkerFiles.IDS))));
  }
}
