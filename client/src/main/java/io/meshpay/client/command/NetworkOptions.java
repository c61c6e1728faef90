package io.meshpay.client.command;

import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.NoTransportException;
import io.meshpay.client.net.Thrift;
import io.meshpay.client.session.CommitteeRefresh;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The command-line options for connecting to the committee: timeout, transport and network
 * interface.
 */
public final class NetworkOptions {
  private static final double SECONDS_MAX = 86_400;
  private static final double MILLIS_PER_SECOND = 1_000;

  @Spec(Spec.Target.MIXEE)
  CommandSpec command;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "10",
      converter = Seconds.class,
      description = "How long to wait for the committee (default: ${DEFAULT-VALUE}).")
  long timeoutMillis;

  @Option(
      names = "--transport",
      paramLabel = "auto|io_uring|epoll|nio",
      defaultValue = "auto",
      converter = Transport.class,
      description = "Network I/O implementation (default: ${DEFAULT-VALUE}).")
  TransportChoice transport;

  @Option(names = "--udp", description = "Use UDP for messages that fit in one datagram.")
  boolean isUdp;

  @Option(
      names = {"--save-airtime", "--thrift"},
      paramLabel = "auto|on|off",
      defaultValue = "AUTO",
      description = Thrift.HELP)
  Thrift thrift;

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      description = "The network interface to use, such as mesh0.")
  @Nullable String interfaceName;

  /**
   * Returns the client options, including the mesh keys stored beside the command's committee file.
   */
  public ClientOptions clientOptions() throws CommandFailure {
    Path committee = CommitteeOption.path(command, "--committee");
    return ClientOptions.ofThisMachine()
        .withTransport(transport)
        .withInterface(interfaceName)
        .withUdp(isUdp)
        .withThrift(thrift)
        .withMeshKeys(committee == null ? null : meshKeys(committee));
  }

  /** Connects to the committee's authorities. */
  public Connection connect(Committee committee) throws NoTransportException, CommandFailure {
    return Connection.open(committee, this, command.commandLine().getErr());
  }

  /** Opens a client that stores every later committee that it finds in the command's files. */
  CommitteeClient open(Committee committee, ClientOptions options) throws NoTransportException {
    CommitteeClient client = CommitteeClient.open(committee, options);
    CommitteeStore store = CommitteeOption.store(command);
    if (store != null) {
      client.saveCommitteesTo(store);
    }
    return client;
  }

  /** Returns and stores the newest committee that can be found within a few seconds. */
  public Committee newest(Committee known) throws CommandFailure, IOException {
    ClientOptions options = clientOptions();
    try (CommitteeClient client = open(known, options)) {
      return CommitteeRefresh.of(client, options, flowSettings().deadlineMicros());
    }
  }

  /** Reads the mesh keys stored beside a committee file. Returns null if there are none. */
  public static @Nullable MeshKeys meshKeys(Path committee) throws CommandFailure {
    try {
      return MeshKeyFile.readBeside(committee);
    } catch (IOException e) {
      throw CommandFailure.input(
          "IO", FailureText.unreadable(MeshKeyFile.beside(committee), "mesh key", e));
    }
  }

  /** Returns the flow timeouts. */
  public FlowSettings flowSettings() {
    return FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.MILLISECONDS.toMicros(timeoutMillis));
  }

  /** Converts seconds, with an optional fraction, to milliseconds. */
  public static final class Seconds implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      double seconds;
      try {
        seconds = Double.parseDouble(text);
      } catch (NumberFormatException e) {
        throw new TypeConversionException("'" + text + "' is not a number of seconds");
      }
      if (!(seconds >= 1 / MILLIS_PER_SECOND && seconds <= SECONDS_MAX)) {
        throw new TypeConversionException("'" + text + "' is not between 0.001 and 86400 seconds");
      }
      return Math.round(seconds * MILLIS_PER_SECOND);
    }
  }

  /** Parses a transport name. */
  static final class Transport implements ITypeConverter<TransportChoice> {
    @Override
    public TransportChoice convert(String text) {
      try {
        return TransportChoice.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
