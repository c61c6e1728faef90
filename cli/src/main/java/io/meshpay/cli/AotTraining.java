package io.meshpay.cli;

import io.meshpay.committee.local.ClassArchive;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine;

/**
 * Training run that builds the two JVM class caches that shorten startup. It starts a committee on
 * the loopback address and runs the wallet commands against it once. The authority's classes go
 * into the {@link ClassArchive}. The wallet commands' classes go into an ahead-of-time (AOT) cache,
 * which this JVM writes at the launcher's request. If one cache cannot be built, the other is still
 * kept.
 */
public final class AotTraining {
  /** Generous, because the machine may still be busy after a build. */
  private static final int TIMEOUT_SECONDS = 60;

  /** Builds a class archive while its committee is exercised, as {@link ClassArchive#make} does. */
  @FunctionalInterface
  interface ArchiveBuilder {
    void make(ClassArchive.Workload use) throws IOException, ClusterException, InterruptedException;
  }

  private final LocalCommittee committee;

  private AotTraining(LocalCommittee committee) {
    this.committee = committee;
  }

  /** Exits with an error if the commands failed, because their cache would be incomplete. */
  public static void main(String[] arguments) throws InterruptedException {
    if (!isDone(ClassArchive::make)) {
      System.exit(ExitCode.REFUSED);
    }
  }

  /**
   * Returns whether all commands succeeded, even if the archive could not be built. Prints failures
   * to stderr.
   */
  static boolean isDone(ArchiveBuilder archive) throws InterruptedException {
    AtomicBoolean isDone = new AtomicBoolean();
    try {
      archive.make(committee -> {
        try {
          new AotTraining(committee).run();
          isDone.set(true);
        } catch (IOException e) {
          System.err.println("no cache was built for faster command startup: " + e.getMessage());
        }
      });
    } catch (IOException | ClusterException e) {
      System.err.println(
          "cannot build the class archive for faster authority startup: " + e.getMessage());
    }
    return isDone.get();
  }

  private void run() throws IOException {
    Path folder = committee.files().root();
    Path payer = committee.files().wallet(1, 2);
    Path payee = committee.files().wallet(2, 2);
    Path members = committee.files().committee();
    Path receipt = folder.resolve("paid.receipt");
    call("wallet", "create", "--wallet", folder.resolve("created.wallet"));
    String address = call("wallet", "address", "--wallet", payee);
    callWithCommittee("balance", payer, "--json");
    callWithCommittee("pay", payer, "--to", address, "--amount", "0.01", "--receipt", receipt);
    call("wallet", "verify", "--committee", members, "--receipt", receipt);
    callWithCommittee("receive", payee, "--receipt", receipt);
    call("wallet", "history", "--wallet", payee, "--committee", members);
  }

  /** Runs a wallet command that contacts the committee. */
  private void callWithCommittee(String command, Path wallet, Object... more) throws IOException {
    List<Object> words = new ArrayList<>(List.of("wallet", command, "--wallet", wallet));
    words.addAll(List.of("--committee", committee.files().committee()));
    words.addAll(List.of("--timeout", TIMEOUT_SECONDS));
    words.addAll(List.of(more));
    call(words.toArray());
  }

  /** Runs a command and returns its output. */
  private static String call(Object... words) throws IOException {
    String[] arguments = new String[words.length];
    for (int i = 0; i < words.length; i++) {
      arguments[i] = words[i].toString();
    }
    StringWriter out = new StringWriter();
    CommandLine meshpay = MeshPayCommand.commandLine(arguments).setOut(new PrintWriter(out, true));
    if (MeshPayCommand.run(meshpay, arguments) != ExitCode.DONE) {
      throw new IOException(String.join(" ", arguments) + " failed");
    }
    return out.toString().strip();
  }
}
