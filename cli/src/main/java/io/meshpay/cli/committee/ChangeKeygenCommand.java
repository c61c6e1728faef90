package io.meshpay.cli.committee;

import io.meshpay.authority.change.InvalidChangeException;
import io.meshpay.authority.change.plan.ChangePlan;
import io.meshpay.authority.change.plan.ChangePlanJson;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.Launcher;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.ArrayNode;

/** {@code meshpay committee change keygen}: generates a new authority's key on its own machine. */
@Command(
    name = "keygen",
    description = {
      "Generate the key of a new authority, and print its public key for \"plan --key\".",
      "Use it when the author of the plan must not see the private key."
    },
    mixinStandardHelpOptions = true)
final class ChangeKeygenCommand extends ChangeSubcommand {
  @Option(names = "--key-file", required = true, paramLabel = "FILE", description = "The file to create; it becomes the authority's authority.key.")
  private Path file;

  @Option(names = "--passphrase-file", paramLabel = "FILE", description = "Encrypt the key with the passphrase on the first line of this file.")
  private @Nullable Path passphraseFile;

  @Override
  int run(Output output) throws CommandFailure, IOException {
    SigningKey key = SigningKey.generate();
    char[] passphrase = CommitteeCreateCommand.passphrase(passphraseFile);
    try {
      OwnerOnlyFiles.writeKey(file, key, passphrase);
    } finally {
      CommitteeCreateCommand.wipe(passphrase);
    }
    DurableFiles.forceFolderOf(file);
    String hex = key.publicKey().toHex();
    output.result(Output.object().put("status", "created").put("key", hex), hex);
    return ExitCode.DONE;
  }
}
