package io.meshpay.cli.mesh;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.NullKey;
import io.meshpay.mesh.security.StatusTokens;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay mesh key}: creates or rotates the shared key that protects mesh traffic. */
@Command(
    name = "key",
    description = {
      "Create a mesh key, or rotate it without downtime.",
      "A node without mesh.key next to its committee.json can neither read nor send"
          + " MeshPay messages on the mesh."
    },
    footer = {
      "",
      "To rotate the key, run these steps in order. After each step, distribute the"
          + " key file to every node and restart the authorities and gateways one at a time:",
      "  meshpay mesh key add mesh.key",
      "  meshpay mesh key use mesh.key",
      "  meshpay mesh key drop mesh.key",
      "",
      "Wallets need the file only after \"use\". Renew the status token of Prometheus then too."
          + " Web nodes and your own copies need it after \"use\" and after \"drop\".",
      "A running committee without a key gets one by the same steps. Its servers need"
          + " mesh.publicLedger = true until the last."
    })
final class MeshKeyCommand extends JsonCommand {
  /** The action to apply to the key file. */
  enum Step {
    CREATE,
    SHOW,
    ADD,
    USE,
    DROP,
    TOKEN
  }

  @Parameters(
      index = "0",
      paramLabel = "STEP",
      description = {
        "create: create the key file of a new mesh.",
        "show: list the keys in the file.",
        "add: add a key that is accepted but not yet used for sending. Without the file, start from no key.",
        "use: send with the newest key.",
        "drop: remove all keys but the one used for sending.",
        "token: print the token for status ports, which cannot read accounts."
      })
  private Step step;

  @Parameters(index = "1", paramLabel = "FILE", description = "The key file, such as mesh.key.")
  private Path file;

  @Override
  protected int run(Output output) throws CommandFailure, IOException {
    if (step == Step.TOKEN) {
      String token = StatusTokens.toSend(read());
      if (token == null) {
        throw CommandFailure.usage(file + " has no key; add one with \"mesh key add\"");
      }
      output.result(Output.object().put("token", token), token);
      return ExitCode.DONE;
    }
    MeshKeys keys = step == Step.CREATE ? create() : change(read());
    ObjectNode json = Output.object().put("used", keys.primaryId());
    keys.ids().forEach(json.putArray("keys")::add);
    output.result(
        json,
        keys.ids().stream()
            .map(id ->
                (id.equals(NullKey.ID_TEXT) ? "no key  " : id)
                    + (id.equals(keys.primaryId()) ? "  used for sending" : "  accepted only"))
            .toList());
    return ExitCode.DONE;
  }

  private MeshKeys create() throws IOException, CommandFailure {
    if (Files.exists(file)) {
      throw CommandFailure.usage(
          file
              + " already exists, and replacing it would lock out every node that has the"
              + " current key; use \"mesh key add\" to rotate the key");
    }
    MeshKeys keys = MeshKeys.generate();
    OwnerOnlyFiles.writeDurably(file, keys.toText());
    return keys;
  }

  private MeshKeys read() throws CommandFailure {
    try {
      return step == Step.ADD && MeshKeyFile.isAbsent(file)
          ? NullKey.keyset()
          : MeshKeyFile.read(file);
    } catch (IOException e) {
      throw CommandFailure.input("IO", FailureText.unreadable(file, "mesh key", e));
    }
  }

  private MeshKeys change(MeshKeys keys) throws IOException {
    MeshKeys changed =
        switch (step) {
          case CREATE, SHOW, TOKEN -> keys;
          case ADD -> keys.withNext();
          case USE -> keys.withNewestAsPrimary();
          case DROP -> keys.withOnlyPrimary();
        };
    if (step != Step.SHOW) {
      Path target = DurableFiles.target(file);
      Path draft = DurableFiles.draftOf(target);
      Files.deleteIfExists(draft); // Left over from an interrupted run.
      OwnerOnlyFiles.writeDurably(draft, changed.toText());
      DurableFiles.move(draft, target);
      DurableFiles.forceFolderOf(target);
    }
    return changed;
  }
}
