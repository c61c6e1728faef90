package io.meshpay.cluster.change;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.cluster.config.Machine;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.ChangeFiles;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.file.FileOwnership;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The machines that {@code cluster add} has prepared from this one, so that an approval can name
 * them. They are stored in the change directory, and are deleted with the files of their epoch.
 */
public final class PreparedMachines {
  private static final String KIND = "machine-";

  private final AuthorityConfig config;
  private final Path folder;
  private final long epoch;

  public PreparedMachines(AuthorityConfig config) throws OperatorException {
    EpochStore store = EpochStore.read(config);
    this.config = config;
    folder = store.directories().change();
    epoch = store.newest().epoch();
  }

  public List<Machine> list() throws IOException {
    ReadableDisk disk = FileDisk.forInspection(folder);
    List<Machine> machines = new ArrayList<>();
    for (String name : disk.list().stream().sorted().toList()) {
      if (name.startsWith(ChangeFiles.name(epoch, KIND)) && !ChangeFiles.isTemporary(name)) {
        try {
          Optional.ofNullable(ChangeFiles.readDocument(disk, name, PreparedMachines::read))
              .ifPresent(machines::add);
        } catch (IOException damaged) {
          // An approval then reports that the machine is not prepared, and it can be prepared
          // again.
        }
      }
    }
    return machines;
  }

  private static Machine read(FieldReader in) {
    return new Machine(
        in.i32(),
        in.text(),
        Endpoint.parse(in.text()),
        Endpoint.parse(in.text()),
        Endpoint.parse(in.text()));
  }

  /** Durably records a machine, in place of any with its name. */
  public void add(Machine machine) throws IOException {
    FieldWriter out = new FieldWriter().i32(machine.id()).text(machine.name());
    Stream.of(machine.client(), machine.raft(), machine.internal())
        .forEach(address -> out.text(address.toString()));
    String name = ChangeFiles.name(epoch, KIND + machine.name());
    ChangeFiles.writeDocument(ChangeStorage.of(FileDisk.open(folder)), name, out);
    FileOwnership.copy(config.data(), folder);
  }
}
