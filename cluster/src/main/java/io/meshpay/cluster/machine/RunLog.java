package io.meshpay.cluster.machine;

import io.meshpay.authority.config.ClusterSection;
import io.meshpay.cluster.admin.RunClaim;
import io.meshpay.cluster.admin.RunClaim.Verdict;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Lets the machines recognise each other's restored or copied data. Raft is safe only if no peer
 * forgets a vote or an entry, and the data cannot show by itself that it is old.
 *
 * <p>Each machine keeps a count in {@code DATA/runs}, which it increases when it is admitted and
 * then every few seconds, and announces once it is durable. The others store what they last heard
 * in their own file. So data that starts below a count that was announced is an older copy. Like
 * the key's marker, this is a safety net: it needs a running machine that has heard the higher
 * count.
 *
 * <p>A machine that was down or is new has not heard every incarnation of another, so the order in
 * which it hears them proves nothing. When a replacement is first admitted, it therefore takes a
 * <i>generation</i> above all that the others report for its machine, and at least the time in
 * milliseconds (a hybrid logical clock). Either a witness or correct clocks suffice to put it after
 * its predecessors.
 *
 * <p>Thread-safe, but {@link #store} must not be called concurrently.
 */
final class RunLog {
  static final String FILE = "runs";
  private static final String NUMBER = "[0-9]{1,18}";
  private static final String MACHINE = "[0-9]{1,10} #[0-9a-f]{0,16}";

  /** Bounds the file. A machine's first incarnation is always recognised, because it is empty. */
  private static final int REPLACED_MAX = 256;

  private record Heard(String incarnation, long generation, long run, long count) {}

  private final Path file;
  private final int self;
  private final String incarnation;
  private final long run = new SecureRandom().nextLong(1_000_000_000_000_000_000L);
  private final Map<Integer, Heard> heard = new TreeMap<>();
  private final Set<String> replaced = new LinkedHashSet<>();
  private long generation;
  private long reportedGeneration;
  private long firstCount;
  private long count;
  private boolean hasNews;

  private RunLog(Path file, int self, String incarnation) {
    this.file = file;
    this.self = self;
    this.incarnation = incarnation;
  }

  static RunLog read(Path data, int self, String incarnation)
      throws OperatorException, IOException {
    RunLog log = new RunLog(data.resolve(FILE), self, incarnation);
    if (Files.exists(log.file)) {
      String text = Files.readString(log.file, StandardCharsets.ISO_8859_1);
      // Earlier versions wrote no checksum. Damage to this line leaves one that parse refuses.
      String body = text.substring(text.indexOf('\n') + 1);
      for (String line : (text.equals(withChecksum(body)) ? body : text).lines().toList()) {
        log.parse(line);
      }
    }
    log.firstCount = log.count;
    return log;
  }

  /** A count that damage has raised would have an intact machine refused as an older copy. */
  private static String withChecksum(String body) {
    CRC32C checksum = new CRC32C();
    checksum.update(body.getBytes(StandardCharsets.ISO_8859_1));
    return "checksum " + checksum.getValue() + "\n" + body;
  }

  private void parse(String line) throws OperatorException {
    String[] words = line.split(" ", -1);
    if (line.matches("count " + NUMBER)) {
      count = Long.parseLong(words[1]);
    } else if (line.matches("generation " + NUMBER)) {
      generation = Long.parseLong(words[1]);
    } else if (line.matches("heard " + MACHINE + "( " + NUMBER + "){3}")
        && Long.parseLong(words[1]) <= Integer.MAX_VALUE) {
      heard.put(
          Integer.valueOf(words[1]),
          new Heard(
              words[2].substring(1),
              Long.parseLong(words[3]),
              Long.parseLong(words[4]),
              Long.parseLong(words[5])));
    } else if (line.matches("replaced " + MACHINE)) {
      replaced.add(words[1] + " " + words[2]);
    } else {
      throw OperatorException.configuration(file + " is corrupt. " + ClusterSection.REPLACE_ADVICE);
    }
  }

  Path file() {
    return file;
  }

  /** Returns what this machine tells the others. */
  synchronized RunClaim claim() {
    return new RunClaim(self, incarnation, generation, run, firstCount, count);
  }

  /** Returns the highest generation that this machine has heard from another. */
  synchronized long generationOf(int machine) {
    Heard known = heard.get(machine);
    return known == null ? 0 : known.generation();
  }

  /** Takes another machine's {@link #generationOf} this one. */
  synchronized void onGenerationReported(long reported) {
    reportedGeneration = Math.max(reportedGeneration, reported);
  }

  /** Checks another machine's claim, and remembers it if it is accepted. */
  synchronized Verdict judge(RunClaim claim) {
    Heard known = heard.get(claim.machine());
    if (known != null && !known.incarnation().equals(claim.incarnation())) {
      if (claim.incarnation().isEmpty()
          || (claim.generation() > 0 && claim.generation() < known.generation())
          || replaced.contains(claim.machine() + " #" + claim.incarnation())) {
        return Verdict.REPLACED;
      }
      if (replaced.size() == REPLACED_MAX) {
        replaced.remove(replaced.iterator().next());
      }
      replaced.add(claim.machine() + " #" + known.incarnation());
    } else if (known != null
        && known.count() > (known.run() == claim.run() ? claim.count() : claim.firstCount())) {
      // A count that falls within a run shows a virtual machine that was rolled back with its
      // memory. A delayed claim looks the same, but its call has failed, so nobody gets the
      // verdict.
      return Verdict.OLDER_COPY;
    }
    long highest = Math.max(claim.generation(), generationOf(claim.machine()));
    hasNews |=
        known == null
            || known.run() != claim.run()
            || known.generation() != highest
            || (known.count() == claim.firstCount() && claim.count() > known.count());
    heard.put(claim.machine(), new Heard(claim.incarnation(), highest, claim.run(), claim.count()));
    return Verdict.ACCEPTED;
  }

  /** Returns whether another machine has started or been admitted since the file was written. */
  synchronized boolean hasNews() {
    return hasNews;
  }

  /**
   * Durably stores what this machine has heard, and increases its count if it is admitted.
   * Otherwise an older copy would catch up with the announced count by being started often enough.
   */
  void store(boolean isAdmitted, long nowMillis) throws IOException {
    int step = isAdmitted ? 1 : 0;
    StringBuilder text = new StringBuilder();
    long nextGeneration;
    synchronized (this) {
      hasNews = false;
      boolean isNew = isAdmitted && generation == 0 && !incarnation.isEmpty();
      nextGeneration = isNew ? Math.max(reportedGeneration + 1, nowMillis) : generation;
      text.append("generation ").append(nextGeneration).append('\n');
      text.append("count ").append(count + step).append('\n');
      heard.forEach((machine, last) ->
          text.append("heard " + machine + " #" + last.incarnation())
              .append(" " + last.generation() + " " + last.run() + " " + last.count() + "\n"));
      replaced.forEach(each -> text.append("replaced ").append(each).append('\n'));
    }
    DurableFiles.replace(file, withChecksum(text.toString()));
    synchronized (this) {
      count += step;
      generation = nextGeneration;
    }
    try {
      DurableFiles.keepRoom(file); // A full disk should pause the machine, and not stop it.
    } catch (IOException _) {
      // The next write shows whether there is space by then.
    }
  }
}
