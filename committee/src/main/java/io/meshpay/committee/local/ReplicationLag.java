package io.meshpay.committee.local;

import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds authorities that lag behind their peers, by querying each one separately for the sequence
 * numbers of a set of accounts.
 *
 * @param accountsRead the number of accounts compared
 * @param isByQuorum whether a quorum responded
 * @param gaps descriptions of the authorities that are missing payments or did not respond
 */
public record ReplicationLag(int accountsRead, boolean isByQuorum, List<String> gaps) {
  /** Reading more accounts would take longer than most load tests. */
  private static final int ACCOUNTS_MAX = 10_000;

  /** Compares the next sequence numbers of the accounts, up to {@code ACCOUNTS_MAX} of them. */
  public static ReplicationLag compare(
      Committee committee,
      @Nullable MeshKeys meshKeys,
      List<PublicKey> accounts,
      Progress progress) {
    List<PublicKey> sampled = accounts.subList(0, Math.min(accounts.size(), ACCOUNTS_MAX));
    List<long @Nullable []> numbers = new ArrayList<>();
    for (int i = 0; i < committee.members().size(); i++) {
      try {
        numbers.add(numbers(committee, meshKeys, i, sampled, progress));
      } catch (IOException e) {
        numbers.add(null);
      }
    }
    return of(committee, numbers);
  }

  /**
   * Computes the result from each authority's next sequence numbers; null stands for an authority
   * that did not respond.
   */
  static ReplicationLag of(Committee committee, List<long @Nullable []> numbers) {
    long[] highest = new long[0];
    List<String> gaps = new ArrayList<>();
    long power = 0;
    for (int i = 0; i < numbers.size(); i++) {
      AuthorityMember member = committee.members().get(i);
      long[] next = numbers.get(i);
      if (next == null) {
        gaps.add(member.name() + " does not respond, so its state is unknown.");
        continue;
      }
      power += member.votingPower();
      highest = Arrays.copyOf(highest, next.length);
      for (int account = 0; account < next.length; account++) {
        highest[account] = Math.max(highest[account], next[account]);
      }
    }
    for (int i = 0; i < numbers.size(); i++) {
      long[] next = numbers.get(i);
      long missing = next == null ? 0 : missing(next, highest);
      if (missing > 0) {
        gaps.add(
            "%s lacks %,d %s that others have executed."
                .formatted(
                    committee.members().get(i).name(),
                    missing,
                    missing == 1 ? "payment" : "payments"));
      }
    }
    return new ReplicationLag(highest.length, power >= committee.quorum(), List.copyOf(gaps));
  }

  private static long[] numbers(
      Committee committee,
      @Nullable MeshKeys meshKeys,
      int authority,
      List<PublicKey> accounts,
      Progress progress)
      throws IOException {
    long[] next = new long[accounts.size()];
    progress.start();
    try (AccountReader reader = new AccountReader(committee, meshKeys, authority)) {
      for (int i = 0; i < next.length; i++) {
        next[i] = reader.read(accounts.get(i)).nextSequenceNumber();
        progress.update("comparing accounts", i + 1, next.length);
      }
    } finally {
      progress.clear();
    }
    return next;
  }

  private static long missing(long[] next, long[] highest) {
    long missing = 0;
    for (int i = 0; i < next.length; i++) {
      missing += highest[i] - next[i];
    }
    return missing;
  }
}
