package io.meshpay.committee.local;

import io.meshpay.command.CommandFactory;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.CommitteeReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Replaces an authority of a {@link LocalCommittee} by running the operator's commands. */
public final class LocalChange {
  private final CommandFactory commands;
  private final LocalCommittee old;
  private final ChangeDirectory directory;

  private LocalChange(CommandFactory commands, LocalCommittee old, ChangeDirectory directory) {
    this.commands = commands;
    this.old = old;
    this.directory = directory;
  }

  /**
   * Kills an authority and deletes its data and key. Then starts its replacement, and has the other
   * authorities approve the change.
   */
  public static LocalChange prepareReplacement(
      CommandFactory commands, LocalCommittee committee, String name)
      throws IOException, ClusterException, InterruptedException {
    ChangeDirectory directory =
        new ChangeDirectory(
            committee.files().root().resolve("change-" + (committee.committee().epoch() + 1)));
    LocalChange change = new LocalChange(commands, committee, directory);
    AuthorityProcess lost = committee.cluster().authority(name);
    LocalAuthority before = lost.authority();
    lost.kill();
    StagedDirectory.deleteTree(before.config().resolveSibling("data"));
    Files.delete(before.config().resolveSibling("authority.key"));

    run(
        commands,
        "plan",
        "--committee",
        committee.files().committee(),
        "--dir",
        directory.root(),
        "--replace",
        name);
    AuthorityProcess standby =
        committee
            .cluster()
            .replace(
                lost,
                new LocalAuthority(
                    name, directory.authorityConfig(name), before.httpHost(), before.httpPort()));
    for (AuthorityProcess other : committee.cluster().authorities()) {
      if (!other.equals(standby)) {
        run(
            commands,
            "approve",
            "--plan",
            directory.plan(),
            "--config",
            other.authority().config(),
            "--yes");
      }
    }
    standby.await(() -> isInStandby(standby));
    return change;
  }

  private static boolean isInStandby(AuthorityProcess authority) throws InterruptedException {
    try {
      return authority.http().status().path("state").asString("").equals("STANDBY");
    } catch (IOException notListening) {
      return false;
    }
  }

  /**
   * Applies the change.
   *
   * @param log receives the command's progress and result
   * @return the same processes with the new committee
   */
  public LocalCommittee apply(Consumer<String> log) throws IOException, ClusterException {
    log.accept(run(commands, "apply", "--dir", directory.root(), "--yes"));
    return new LocalCommittee(
        CommitteeReader.readCommittee(directory.committee()), old.files(), old.cluster());
  }

  /** Runs a subcommand of {@code committee change} in this process, and returns what it printed. */
  public static String run(CommandFactory commands, Object... words) throws ClusterException {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    String[] arguments =
        Stream.concat(Stream.of("committee", "change"), Arrays.stream(words))
            .map(Object::toString)
            .toArray(String[]::new);
    if (commands.create(arguments).setOut(writer).setErr(writer).execute(arguments)
        != ExitCode.DONE) {
      throw new ClusterException(
          "committee change %s failed:%n%s".formatted(words[0], output), false);
    }
    return output.toString();
  }
}
