package io.meshpay.site.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.contract.ClockRequest.ClocksSet;
import io.meshpay.site.contract.ClockRequest.SetClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The machines are models here. cli/packages/site-radios.sh sets a real clock. */
final class ClockSetterTest {
  private static final long WRONG_MILLIS = Instant.parse("2021-01-01T00:00:00Z").toEpochMilli();
  private static final long RIGHT_MILLIS = Instant.parse("2027-07-03T18:00:00Z").toEpochMilli();

  @TempDir private Path folder;
  private final AtomicLong desk = new AtomicLong(WRONG_MILLIS);
  private final AtomicLong north = new AtomicLong(WRONG_MILLIS);
  private final List<Long> logged = new ArrayList<>();
  private final List<ServerSocketChannel> sockets = new ArrayList<>();
  private volatile String confirmation = "set\n";
  private ClockSetter setter;

  @BeforeEach
  void startMachines() throws IOException {
    var _ = serve("desk", desk);
    Map<String, SocketAddress> others =
        Map.of(
            "north", serve("north", north),
            "west", UnixDomainSocketAddress.of(folder.resolve("west")));
    setter =
        new ClockSetter(
            folder.resolve("desk"), () -> others, () -> Instant.ofEpochMilli(desk.get()));
  }

  @AfterEach
  void stopMachines() throws IOException {
    for (ServerSocketChannel each : sockets) {
      each.close();
    }
  }

  private SocketAddress serve(String name, AtomicLong clock) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    sockets.add(server.bind(UnixDomainSocketAddress.of(folder.resolve(name))));
    Thread.startVirtualThread(() -> {
      while (server.isOpen()) {
        try (SocketChannel client = server.accept()) {
          ByteBuffer line = ByteBuffer.allocate(11);
          client.read(line);
          String seconds = new String(line.array(), StandardCharsets.US_ASCII).strip();
          clock.set(1_000 * Long.parseLong(seconds));
          client.write(StandardCharsets.US_ASCII.encode(confirmation));
        } catch (IOException e) {
          if (server.isOpen()) {
            throw new UncheckedIOException(e);
          }
        }
      }
    });
    return server.getLocalAddress();
  }

  private void assertRefused(String code, long siteMillis, long deviceMillis) {
    List<Object> before = List.of(desk.get(), north.get(), logged.size());
    SetClock request = new SetClock(siteMillis, deviceMillis);
    assertEquals(
        code, assertThrows(ApiRefusal.class, () -> setter.set(request, logged::add)).code());
    assertEquals(before, List.of(desk.get(), north.get(), logged.size()));
  }

  @Test
  void movesEveryClockOnceAndAllowsForTheDelay() throws Exception {
    desk.addAndGet(7_000);
    assertEquals(
        new ClocksSet(List.of("west"), /* untilBoot= */ false),
        setter.set(new SetClock(WRONG_MILLIS, RIGHT_MILLIS), logged::add));
    long expected = RIGHT_MILLIS + 7_000;
    assertEquals(List.of(expected, expected), List.of(desk.get(), north.get()));
    assertEquals(List.of(expected), logged);
    assertRefused("CLOCK_CHANGED", WRONG_MILLIS, RIGHT_MILLIS);
  }

  @Test
  void reportsAHardwareClockThatWasNotSet() throws Exception {
    confirmation = "now\n";
    assertEquals(
        new ClocksSet(List.of("west"), /* untilBoot= */ true),
        setter.set(new SetClock(WRONG_MILLIS, RIGHT_MILLIS), logged::add));
    assertEquals(RIGHT_MILLIS, desk.get());
  }

  @Test
  void theSmallestStepBackCannotBeRepeated() throws Exception {
    desk.set(RIGHT_MILLIS + 60_000);
    var _ = setter.set(new SetClock(desk.get(), RIGHT_MILLIS), logged::add);
    assertEquals(RIGHT_MILLIS, desk.get());
    assertRefused("CLOCK_CHANGED", RIGHT_MILLIS + 60_000, RIGHT_MILLIS);
    desk.addAndGet(61_000);
    assertRefused("CLOCK_CHANGED", RIGHT_MILLIS + 60_000, RIGHT_MILLIS);
  }

  @Test
  void aRightClockOnlyAlignsTheOtherMachines() throws Exception {
    desk.set(RIGHT_MILLIS);
    var _ = setter.set(new SetClock(RIGHT_MILLIS, RIGHT_MILLIS + 9_000), logged::add);
    assertEquals(List.of(RIGHT_MILLIS, RIGHT_MILLIS), List.of(desk.get(), north.get()));
    assertEquals(List.of(), logged);
  }

  @Test
  void changesNothingUnlessItIsPlausibleAndLogged() throws Exception {
    assertRefused("DEVICE_CLOCK_WRONG", WRONG_MILLIS, 0);
    assertRefused("DEVICE_CLOCK_WRONG", WRONG_MILLIS, Long.MAX_VALUE);
    assertRefused("CLOCK_CHANGED", Long.MIN_VALUE, RIGHT_MILLIS);
    ClockSetter.ChangeLog gatewayIsDown =
        _ -> {
          throw new IOException("down");
        };
    assertThrows(
        IOException.class,
        () -> setter.set(new SetClock(WRONG_MILLIS, RIGHT_MILLIS), gatewayIsDown));
    assertEquals(WRONG_MILLIS, desk.get());
    Files.delete(folder.resolve("desk"));
    assertRefused("CLOCK_NOT_SETTABLE", WRONG_MILLIS, RIGHT_MILLIS);
  }
}
