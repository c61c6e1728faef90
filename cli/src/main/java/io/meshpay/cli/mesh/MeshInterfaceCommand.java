package io.meshpay.cli.mesh;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.mesh.wifi.MeshInterface;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/**
 * Base class of the {@code mesh} commands that act on a network interface. Provides the common
 * options and error handling.
 */
abstract class MeshInterfaceCommand implements Callable<Integer> {
  @Spec CommandSpec spec;

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      defaultValue = "mesh0",
      description = "The network interface (default: ${DEFAULT-VALUE}).")
  String interfaceName;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  boolean isJson;

  /** Subclasses set this when the result itself indicates a failure. */
  int exitCode = ExitCode.DONE;

  /** Starts a JSON result that names the network type: 802.11s or UDP overlay. */
  static ObjectNode result(boolean isOverlay) {
    return Output.object().put("network", isOverlay ? "overlay" : "802.11s");
  }

  /** Returns the note shown when the interface is not in an 802.11s mesh. */
  String overlayNote() {
    return interfaceName
        + " is not in an IEEE 802.11s mesh, so nodes are found through a UDP overlay and"
        + " ranked by round-trip time.";
  }

  /** Runs the command and prints its result. */
  abstract void run(Output output) throws IOException, CommandFailure, InterruptedException;

  @Override
  public final Integer call() {
    Output output = new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), isJson);
    try {
      int _ = MeshInterface.requireIndex(interfaceName);
      run(output);
      return exitCode;
    } catch (CommandFailure failure) {
      output.failure(failure, Output.object());
      return failure.exitCode();
    } catch (InterruptedException | ClosedByInterruptException e) {
      Thread.currentThread().interrupt();
      output.failure(CommandFailure.refused("FAILED", "interrupted"), Output.object());
      return ExitCode.REFUSED;
    } catch (IOException e) {
      CommandFailure failure = CommandFailure.refused("WIFI", String.valueOf(e.getMessage()));
      output.failure(failure, Output.object());
      return failure.exitCode();
    }
  }
}
