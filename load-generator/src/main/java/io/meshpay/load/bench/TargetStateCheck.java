package io.meshpay.load.bench;

import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.load.target.AccountProgress;
import io.meshpay.load.target.ThrowawayCommittee;
import io.meshpay.mesh.link.FrameChannel;
import io.meshpay.node.http.StatusClient;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Verifies an authority's state after a load test: it executed exactly the acknowledged payments,
 * every account has the expected balance and sequence number, and the total supply is unchanged.
 *
 * @param executions the number of payments that the authority reports as executed
 * @param acknowledged the number of acknowledged payments
 * @param accountsRead the number of accounts checked: all, or a sample if there are many; none
 *     after a failed payment
 * @param differences the discrepancies; empty if the state is correct
 */
public record TargetStateCheck(
    long executions, long acknowledged, int accountsRead, List<String> differences) {
  /** Reading more accounts would take longer than most runs. */
  public static final int ACCOUNTS_READ_MAX = 200_000;

  private static final int ACCOUNTS_SAMPLED = 20_000;

  private static final int TIMEOUT_MILLIS = (int) StatusClient.UNDER_LOAD_TIMEOUT.toMillis();
  private static final int WINDOW = 128;
  private static final int DIFFERENCES_MAX = 10;

  /**
   * Reads the authority's state and compares it with the expected state. No payments may be in
   * flight.
   */
  public static TargetStateCheck run(
      TargetAuthority target, Corpus corpus, AccountProgress accountProgress)
      throws IOException, InterruptedException {
    List<String> differences = new ArrayList<>();
    long executions = target.executions();
    long acknowledged = accountProgress.acknowledged();
    boolean hasStopped = false;
    for (int account = 0; account < accountProgress.accounts(); account++) {
      hasStopped |= accountProgress.isStopped(account);
    }
    if (executions != acknowledged && !hasStopped && target.processes().getFirst().isMachine()) {
      // A deposed leader's count starts again at zero, so only the sequence numbers can tell.
      differences.addAll(
          accountDifferences(target.throwaway(), target.address(), corpus, accountProgress));
      return new TargetStateCheck(
          differences.isEmpty() ? acknowledged : executions,
          acknowledged,
          accountProgress.accounts(),
          List.copyOf(differences));
    }
    // An abandoned payment may or may not have been executed.
    if (executions != acknowledged && !(hasStopped && executions > acknowledged)) {
      differences.add(
          "the target executed %,d payments, but %,d were acknowledged"
              .formatted(executions, acknowledged));
    }
    int accounts = accountProgress.accounts();
    int count = hasStopped ? 0 : accounts > ACCOUNTS_READ_MAX ? ACCOUNTS_SAMPLED : accounts;
    if (count > 0) {
      differences.addAll(
          accountDifferences(target.throwaway(), target.address(), corpus, accountProgress, count));
    }
    return new TargetStateCheck(executions, acknowledged, count, List.copyOf(differences));
  }

  /** Reads all accounts, and returns how they differ from the acknowledged payments. */
  static List<String> accountDifferences(
      ThrowawayCommittee throwaway,
      InetSocketAddress address,
      Corpus corpus,
      AccountProgress accountProgress)
      throws IOException {
    return accountDifferences(
        throwaway, address, corpus, accountProgress, accountProgress.accounts());
  }

  private static List<String> accountDifferences(
      ThrowawayCommittee throwaway,
      InetSocketAddress address,
      Corpus corpus,
      AccountProgress accountProgress,
      int count)
      throws IOException {
    List<String> differences = new ArrayList<>();
    BigInteger[] read = readBalances(throwaway, address, accountProgress, count, differences);
    compare(throwaway, read, expected(corpus, accountProgress), differences);
    return differences;
  }

  private static void compare(
      ThrowawayCommittee throwaway, BigInteger[] read, long[] expected, List<String> differences) {
    BigInteger sum = BigInteger.ZERO;
    for (int account = 0; account < read.length; account++) {
      sum = sum.add(read[account]);
      if (!read[account].equals(BigInteger.valueOf(expected[account]))
          && differences.size() < DIFFERENCES_MAX) {
        differences.add(
            "account %d has a balance of %s, expected %d"
                .formatted(account, read[account], expected[account]));
      }
    }
    if (read.length == expected.length && !sum.equals(BigInteger.valueOf(throwaway.supply()))) {
      differences.add(
          "the accounts hold %s in total, but the genesis supply is %d"
              .formatted(sum, throwaway.supply()));
    }
  }

  /** Computes each account's balance from the acknowledged payments. */
  private static long[] expected(Corpus corpus, AccountProgress accountProgress) {
    int accounts = accountProgress.accounts();
    long[] balances = new long[accounts];
    java.util.Arrays.fill(balances, TargetAuthority.BALANCE);
    long[] left = new long[accounts];
    for (int account = 0; account < accounts; account++) {
      left[account] = accountProgress.acknowledged(account);
    }
    CorpusCursor payment = new CorpusCursor(corpus);
    long position = accountProgress.position();
    for (long order = 0; order < position; order++) {
      if (order > 0 && order % Corpus.SCAN_STEP_ORDERS == 0) {
        corpus.release(order - Corpus.SCAN_STEP_ORDERS, order);
      }
      payment.moveTo(order);
      int payer = payment.payer();
      if (left[payer]-- > 0) {
        balances[payer] -= corpus.header().amount();
        balances[payment.payee()] += corpus.header().amount();
      }
    }
    return balances;
  }

  private static BigInteger[] readBalances(
      ThrowawayCommittee throwaway,
      InetSocketAddress address,
      AccountProgress accountProgress,
      int accounts,
      List<String> differences)
      throws IOException {
    BigInteger[] balances = new BigInteger[accounts];
    try (Socket socket = new Socket()) {
      socket.connect(address, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      FrameChannel channel = FrameChannel.open(socket, throwaway.security());
      for (int from = 0; from < accounts; from += WINDOW) {
        int to = Math.min(accounts, from + WINDOW);
        for (int i = from; i < to; i++) {
          channel.send(
              MessageCodec.encode(new AccountInfoRequest(i, throwaway.accounts().account(i))));
        }
        for (int i = from; i < to; i++) {
          AccountInfo info = decodeInfo(channel.receive());
          int account = (int) info.requestId();
          balances[account] = balance(info);
          if (info.nextSequenceNumber() != accountProgress.acknowledged(account)
              && differences.size() < DIFFERENCES_MAX) {
            differences.add(
                "account %d has %d executed payments, but %d were acknowledged"
                    .formatted(
                        account, info.nextSequenceNumber(), accountProgress.acknowledged(account)));
          }
        }
      }
    }
    return balances;
  }

  private static AccountInfo decodeInfo(byte[] responseBytes) throws IOException {
    try {
      Message message =
          MessageCodec.decode(new UnsafeBuffer(responseBytes), 0, responseBytes.length);
      if (message instanceof AccountInfoResponse response) {
        return response.info();
      }
      throw new IOException("unexpected response to an account query: " + message);
    } catch (MalformedMessageException e) {
      throw new IOException("the target sent a malformed response", e);
    }
  }

  private static BigInteger balance(AccountInfo info) {
    int token = ThrowawayCommittee.TOKEN.id();
    return info.balances().stream()
        .filter(balance -> balance.token() == token)
        .map(Balance::balance)
        .findFirst()
        .orElse(BigInteger.ZERO);
  }
}
