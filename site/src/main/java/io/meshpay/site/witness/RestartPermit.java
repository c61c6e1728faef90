package io.meshpay.site.witness;

import io.meshpay.command.file.PrivateFiles;
import io.meshpay.gateway.replication.LedgerLog;
import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.raft.Peer;
import io.meshpay.raft.RaftStatus;
import io.meshpay.site.witness.WitnessGroup.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets one empty witness return under its old peer id, so that two copies of four have a majority
 * again. Any two majorities of four share two members, so Raft stays safe while only one member has
 * forgotten its entries and votes. "Restarting from two copies" in docs/spec/ledger-log.md has the
 * whole argument.
 *
 * <ul>
 *   <li>Both copies and the empty witness store the permit before that witness votes.
 *   <li>A witness that has a permit grants none to another machine.
 *   <li>It deletes the permit only after a later commit, which puts all entries on three disks.
 * </ul>
 *
 * <p>A permit has a line with the empty witness's machine, and one for each peer. Thread-safe.
 */
record RestartPermit(Path file) {
  /** Two majorities of five may share only one member, and six may be a change from five. */
  private static final int MEMBERS = 4;

  /** Stores and returns the permit for a machine, if this member's group needs one. */
  synchronized String grant(String machine, RaftStatus raft) throws IOException {
    if (raft.leader() != null
        || raft.role() == RaftStatus.Role.JOINING
        || raft.peers().size() != MEMBERS
        || raft.peers().stream()
            .noneMatch(each -> WitnessGroup.machineOf(each.id()).equals(machine))) {
      throw new IOException("is in no leaderless group of four with " + machine);
    }
    if (Files.exists(file) && !read().startsWith(machine + "\n")) {
      throw new IOException("has given its permit away" + advice());
    }
    return store(
        raft.peers().stream()
            .map(each -> each.id() + " " + each.address())
            .collect(Collectors.joining("\n", machine + "\n", "")));
  }

  /**
   * Returns the old peer id of this machine; null unless both copies permit it, for the same peers.
   * All witnesses ask in the same order, so that two of them do not get one permit each.
   */
  @Nullable String obtain(WitnessClient others, String machine, Member first, Member second)
      throws IOException {
    String permit;
    try {
      permit = others.ask(first, WitnessConnection.PERMIT, machine).readUTF();
      if (!permit.equals(others.ask(second, WitnessConnection.PERMIT, machine).readUTF())) {
        return null;
      }
    } catch (IOException _) {
      return null;
    }
    var _ = store(permit);
    return peersOr(List.of()).stream()
        .map(Peer::id)
        .filter(id -> WitnessGroup.machineOf(id).equals(machine))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns the permit's peers. Ratis votes only for those that it knows (VoteContext.checkConf).
   */
  List<Peer> peersOr(List<Peer> founders) throws IOException {
    return Files.exists(file)
        ? read()
            .lines()
            .map(line -> line.split(" ", -1))
            .filter(fields -> fields.length == 2)
            .map(fields -> new Peer(fields[0], fields[1]))
            .toList()
        : founders;
  }

  /** Deletes any permit, if the group commits again. */
  synchronized void release(LedgerLog log) {
    try {
      if (Files.exists(file)) {
        var _ = log.submit(new LogCommand.Read());
        Files.delete(file);
      }
    } catch (IOException _) {
      // The next poll tries again.
    }
  }

  /**
   * Returns a clause that names the permit's machine and the way out, or nothing without a permit.
   * A permit cannot expire, because its machine may have voted.
   */
  String advice() {
    try {
      return ", and can restart the log only with %s (if that machine is gone, see \"If the log is lost\" in docs/event/restore.md)"
          .formatted(read().lines().findFirst().orElse(""));
    } catch (IOException _) {
      return "";
    }
  }

  private String read() throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private String store(String permit) throws IOException {
    var _ = PrivateFiles.update(file, permit.getBytes(StandardCharsets.ISO_8859_1));
    return permit;
  }
}
