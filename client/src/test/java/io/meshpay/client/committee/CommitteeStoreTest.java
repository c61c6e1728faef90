package io.meshpay.client.committee;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CommitteeStoreTest {
  private final TestCommittee genesis = TestCommittee.of(1, 1, 1, 1);
  @TempDir private Path folder;
  private Path file;
  private Path wallet;
  private CommitteeStore store;

  @BeforeEach
  void createFiles() throws IOException {
    file = folder.resolve("committee.json");
    wallet = Files.writeString(folder.resolve("a.wallet"), "");
    store = new CommitteeStore(file, wallet);
    give(genesis);
  }

  private void give(TestCommittee committee) throws IOException {
    Files.writeString(file, CommitteeJson.write(committee.committee()));
  }

  @Test
  void writesNothingBeforeTheFirstChange() throws IOException {
    assertEquals(genesis.committee().id(), store.read().id());
    assertFalse(Files.exists(CommitteeStore.beside(wallet)));
  }

  @Test
  void neverGoesBack() throws IOException {
    Committee newest = genesis.next().next().committee();
    store.save(newest);
    store.save(genesis.next().committee());
    give(genesis);
    assertEquals(newest.id(), store.read().id());
    assertEquals(newest.id(), CommitteeFile.read(file).id(), "the old file is updated");
  }

  @Test
  void remembersALaterCommitteeFile() throws IOException {
    give(genesis.next());
    var _ = store.read();
    give(genesis);
    assertEquals(genesis.next().committee().id(), store.read().id());
  }

  @Test
  void refusesAForkAndChangesNeitherFile() throws IOException {
    store.save(genesis.next().committee());
    List<Token> tokens = new ArrayList<>(genesis.committee().tokens());
    tokens.add(new Token(9, "EUR", 2));
    TestCommittee fork = genesis.next(List.of(), Set.of(), tokens).next();
    give(fork);
    InvalidCommitteeException refused = assertThrows(InvalidCommitteeException.class, store::read);
    assertTrue(String.valueOf(refused.getMessage()).contains("forked"), refused.getMessage());
    assertEquals(fork.committee().id(), CommitteeFile.read(file).id());
    assertEquals(
        genesis.next().committee().id(), CommitteeFile.read(CommitteeStore.beside(wallet)).id());
  }

  @Test
  void doesNotIgnoreACorruptChain() throws IOException {
    Files.writeString(CommitteeStore.beside(wallet), "{");
    assertThrows(InvalidCommitteeException.class, store::read);
  }
}
