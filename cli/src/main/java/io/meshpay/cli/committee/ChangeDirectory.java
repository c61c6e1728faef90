package io.meshpay.cli.committee;

import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.protocol.crypto.KeyDocumentException;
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

/**
 * The directory of a planned change. Scripts rely on these names.
 *
 * @param root holds the files, and a directory for each new authority and gateway
 */
public record ChangeDirectory(Path root) {
  static final String PLAN = "plan.json";
  private static final int PLAN_BYTES_MAX = 256 * 1024;

  /** Returns the public plan, which each operator approves. */
  public Path plan() {
    return root.resolve(PLAN);
  }

  /** Returns the key that may drive this change once it is approved, and nothing else. */
  public Path coordinatorKey() {
    return root.resolve("coordinator.key");
  }

  /** Returns the committee file: the old one, and the new one after the change. */
  public Path committee() {
    return new CommitteeLayout(root).committee();
  }

  /** Returns the directory of a new authority or gateway. */
  public Path member(String name) {
    return root.resolve(name);
  }

  public Path authorityConfig(String name) {
    return member(name).resolve(CommitteeLayout.AUTHORITY_CONFIG);
  }

  public Path gatewayConfig(String name) {
    return member(name).resolve(CommitteeLayout.GATEWAY_CONFIG);
  }

  Committee readCommittee() throws OperatorException {
    return CommitteeFiles.readCommittee(committee());
  }

  SigningKey readCoordinatorKey() throws CommandFailure {
    try {
      return KeyDocument.read(SavedText.decode(InputFile.read(coordinatorKey(), PLAN_BYTES_MAX)), null);
    } catch (IOException e) {
      throw CommandFailure.input("IO", FailureText.unreadable(coordinatorKey(), "coordinator key", e) + ". If it is lost, write a new plan");
    } catch (KeyDocumentException e) {
      throw CommandFailure.input("BAD_FILE", "key file %s: %s".formatted(coordinatorKey(), e.getMessage()));
    }
  }

  /** Reads a plan file. */
  public static ChangePlan readPlan(Path file) throws CommandFailure {
    try {
      byte[] bytes = InputFile.read(file, PLAN_BYTES_MAX + 1);
      if (bytes.length > PLAN_BYTES_MAX) {
        throw CommandFailure.input("BAD_FILE", "plan file %s is invalid: it is larger than %d bytes".formatted(file, PLAN_BYTES_MAX));
      }
      return ChangePlanJson.parse(SavedText.decode(bytes));
    } catch (IOException e) {
      throw CommandFailure.input("IO", FailureText.unreadable(file, "plan", e));
    } catch (InvalidChangeException e) {
      throw CommandFailure.input("BAD_FILE", "plan file %s is invalid: %s".formatted(file, e.getMessage()));
    }
  }
}
