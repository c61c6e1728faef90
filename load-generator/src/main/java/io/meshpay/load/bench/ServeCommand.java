package io.meshpay.load.bench;

import io.meshpay.client.command.BaseCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.report.Protections;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.console.Progress;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code meshpay bench serve}: runs a temporary authority for a generator on another machine. */
@Command(
    name = "serve",
    description = {
      "Run a temporary authority for one run of bench --target authority --remote on another machine.",
      "Its keys and money are derived from --seed, and belong to no real committee. Anyone who can reach it can load it, so use a private network. Stop it with Ctrl-C."
    },
    footer = {
      "",
      "Exit codes: 1 the authority could not start or has exited, 2 usage error, 130 interrupted."
    })
final class ServeCommand extends BaseCommand {
  private static final long POLL_MILLIS = 500;

  @Option(
      names = "--listen",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The address to listen on. The status page and the metrics use the next port.")
  private String listen = "";

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed for all keys (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Mixin private TemporaryCommitteeOptions throwaway = new TemporaryCommitteeOptions();

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    Endpoint address;
    TargetSettings settings;
    try {
      address = TargetAuthority.parseAddress(listen);
      settings = throwaway.target(seed, null, /* hasBusyPayers= */ false);
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
    GeneratorHeap.limit(settings.accounts());
    Progress progress = Progress.on(err());
    try (TemporaryDirectory temporary = TemporaryDirectory.create("meshpay-bench-", false)) {
      Path folder =
          Objects.requireNonNullElse(settings.folder(), temporary.path().resolve("committee"));
      StagedDirectory.requireFree(folder);
      try (TargetAuthority target =
          TargetAuthority.start(
              TargetAuthority.createCommittee(settings, progress),
              settings,
              folder,
              address.host(),
              new AuthorityPorts(address.port(), address.port() + 1),
              progress)) {
        MachineInfo machine = MachineInfo.current();
        AuthorityTuning tuning = settings.tuning();
        out().print(Protections.ofTemporary(tuning.journalSync(), tuning.accountQuotas()).line());
        out()
            .printf(
                "%s, %d cores, %s%nReady. On the generator's machine, run:%n",
                machine.cpu(), machine.cores(), machine.java());
        out()
            .printf(
                "  meshpay bench --target authority --remote %s --accounts %d --authorities %d --seed %d%n",
                address.isAnywhere() ? "THIS-HOST:" + address.port() : address,
                settings.accounts(),
                settings.authorities(),
                seed);
        out().flush();
        while (true) {
          target.check();
          Thread.sleep(POLL_MILLIS);
        }
      }
    } catch (FileAlreadyExistsException e) {
      throw usageError("file already exists: " + e.getMessage());
    } finally {
      progress.clear();
    }
  }
}
