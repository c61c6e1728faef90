package io.meshpay.mesh.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MachineListTest {
  private static final TestCommittee FIRST = TestCommittee.atPorts(7001, 7002, 7003, 7004);
  private static final TestCommittee SECOND = FIRST.next();
  private static final Committee COMMITTEE = SECOND.committee();
  private static final Endpoint ENDPOINT = COMMITTEE.members().getFirst().endpoint();
  private static final List<Endpoint> MACHINES = List.of(ENDPOINT, at("b"), at("c"));
  private static final MachineList LIST = new MachineList(COMMITTEE.id(), 0, MACHINES);

  private static Endpoint at(String host) {
    return new Endpoint(host + ".example", 7400);
  }

  private static byte[] signedBy(TestCommittee epoch, int authority) {
    return MachineList.sign(
        epoch.committee().withMachines(0, MACHINES), 0, epoch.memberKey(authority));
  }

  private static @Nullable MachineList verify(byte[] bytes) {
    return MachineList.verify(COMMITTEE, 0, bytes, SignatureVerifiers.ready());
  }

  @Test
  void onlyTheMembersOwnListOfThisEpochIsValid() {
    assertEquals(LIST, verify(signedBy(SECOND, 0)));
    assertNull(verify(signedBy(SECOND, 1)));
    assertNull(verify(signedBy(FIRST, 0)));
  }

  @Test
  void aMutatedListIsRefused() {
    Random random = Seed.random();
    for (int i = 0; i < 100 * Seed.ROUNDS; i++) {
      byte[] bytes = signedBy(SECOND, 0);
      assertNull(verify(Arrays.copyOf(bytes, random.nextInt(bytes.length))));
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      assertNull(verify(bytes));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:1 a:1", "0.0.0.0:1", "a:1 ", "a", "a:65536", "\u00e9:1"})
  void aFaultyMemberCannotSignAnUnusableList(String machines) {
    byte[] text = machines.getBytes(StandardCharsets.UTF_8);
    Signature signature = SECOND.memberKey(0).sign(MachineList.message(SECOND.committee(), text));
    assertNull(
        verify(ByteBuffer.allocate(64 + text.length).put(signature.toBytes()).put(text).array()));
  }

  @Test
  void replacesAnOutdatedListButNotTheAddressesOfAnotherNetwork() {
    assertEquals(MACHINES, LIST.applyTo(COMMITTEE).machines(0));
    assertEquals(MACHINES, LIST.applyTo(COMMITTEE.withMachines(0, List.of(at("x")))).machines(0));

    Committee translated = SECOND.movedTo(8001, 8002, 8003, 8004).committee();
    assertEquals(translated, LIST.applyTo(translated));
    Committee listed = translated.withMachines(0, List.of(at("x"), at("y"), at("z")));
    assertEquals(listed, LIST.applyTo(listed));
  }

  @Test
  void replacesADeadListBehindAFloatingAddress() {
    MachineList moved = new MachineList(COMMITTEE.id(), 0, List.of(at("d"), at("e")));
    Committee outdated = COMMITTEE.withMachines(0, List.of(at("b"), at("c")));
    assertEquals(moved.machines(), moved.applyTo(outdated).machines(0));
  }

  @Test
  void aFileIsUpdatedOnlyInTheListsEpoch(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("committee.json");
    LIST.saveTo(file);
    assertFalse(Files.exists(file));

    Files.writeString(file, CommitteeJson.write(COMMITTEE.withMachines(1, List.of(at("x")))));
    LIST.saveTo(file);
    assertEquals(MACHINES, CommitteeReader.readCommittee(file).machines(0));
    assertEquals(List.of(at("x")), CommitteeReader.readCommittee(file).machines(1));

    String later = CommitteeJson.write(SECOND.next().committee());
    Files.writeString(file, later);
    LIST.saveTo(file);
    assertEquals(later, Files.readString(file));
  }
}
