package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LogTail;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.node.http.StatusClient.Credentials;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.StopSignal;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.testing.Await;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * An authority, a machine of a cluster, a gateway or a web node.
 *
 * <p>A server is stopped or started, and can be started again and again. It stays started, even if
 * it ends by itself, until the test stops it, kills it or awaits its end. While it is started,
 * exactly one of {@link #authority}, {@link #command} and {@link #process} is set.
 */
public final class Server implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 60;

  /** {@code gateway run} or {@code web run} on a thread, which an interrupt stops. */
  private record Command(Thread thread, CompletableFuture<CommandRun> result) {}

  private final String name;
  private final Path config;
  private final Path log;
  private final SiteClock clock;

  /** "authority", "gateway" or "web". */
  private final String kind;

  /** Null for an embedded server. */
  private @Nullable List<String> jvmOptions;

  private UnaryOperator<List<String>> onMachine = UnaryOperator.identity();
  private char @Nullable [] passphrase;
  private Map<String, String> environment = Map.of();

  private volatile @Nullable Authority authority;
  private volatile @Nullable Command command;
  private volatile @Nullable Process process;

  Server(String name, Path config, Path log, SiteClock clock) {
    this.name = name;
    this.config = config;
    this.log = log;
    this.clock = clock;
    kind = config.getFileName().toString().replace(".toml", "");
  }

  // Configuration

  public String name() {
    return name;
  }

  public Path config() {
    return config;
  }

  /** Resolves a name beside the configuration file. */
  public Path file(String sibling) {
    return config.resolveSibling(sibling);
  }

  /** Returns the file with the output of a process. */
  public Path log() {
    return log;
  }

  /** Changes the first setting with this key. The value is TOML, so a string needs quotes. */
  public Server set(String key, Object value) throws IOException {
    FileTrees.set(config, key, value);
    return this;
  }

  /** Runs the server as a process from its next start, with these JVM options if any are given. */
  public Server asProcess(String... options) {
    jvmOptions = options.length == 0 ? JavaCommand.SMALL_PROCESS : List.of(options);
    return this;
  }

  /** Runs the server inside the test's JVM again from its next start. */
  public Server embed() {
    jvmOptions = null;
    return this;
  }

  /** Gives the process these environment variables from its next start. */
  public void setEnvironment(Map<String, String> variables) {
    environment = Map.copyOf(variables);
  }

  boolean isProcess() {
    return jvmOptions != null;
  }

  /** Runs the server as a process on a machine of the network. */
  public void runOn(NamespaceNetwork network, int machine) {
    asProcess();
    onMachine = words -> network.command(machine, words);
  }

  /** Runs the server as a process that a {@link LoopbackFirewall} can cut off. */
  public void runBehindFirewall(int machine) {
    asProcess();
    onMachine = words -> LoopbackFirewall.command(machine, words);
  }

  void unlockWith(String secret) {
    passphrase = secret.toCharArray();
  }

  /** Reads an authority's configuration. */
  public AuthorityConfig settings() {
    return assertDoesNotThrow(() -> AuthorityConfig.read(config));
  }

  /** Describes an authority for the product's own tools. */
  public LocalAuthority local() {
    AuthorityConfig.Http http = settings().http();
    return new LocalAuthority(
        name, config, http.host(), http.port(), name.replaceFirst("\\..*", ""));
  }

  /** Returns the address at which an authority serves clients. */
  public Endpoint endpoint() {
    AuthorityConfig.Mesh mesh = settings().mesh();
    return new Endpoint(mesh.host(), mesh.port());
  }

  // Starting and stopping

  /** Starts the server, and waits until it is ready. */
  public Server start(Object... options) throws Exception {
    return launch(options).awaitReady();
  }

  /**
   * Starts the server without waiting until it is ready.
   *
   * @param options further options of its {@code run} command
   * @throws OperatorException if an embedded authority refuses to start
   */
  public Server launch(Object... options) throws Exception {
    assertFalse(isStarted(), name + " is already started");
    List<String> words = Commands.words(kind + " run", "--config", config, options);
    if (jvmOptions != null) {
      ProcessBuilder builder =
          new ProcessBuilder(onMachine.apply(Launcher.java(jvmOptions, words)));
      builder.environment().putAll(clock.environment());
      builder.environment().putAll(environment);
      Files.createDirectories(log.resolveSibling(""));
      process =
          builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile())).start();
    } else if (kind.equals("authority")) {
      char[] secret = passphrase == null ? null : passphrase.clone();
      authority =
          Authority.start(
              AuthorityConfig.read(config), secret, words.contains("--read-only"), clock::micros);
    } else {
      CompletableFuture<CommandRun> result = new CompletableFuture<>();
      Thread thread =
          Thread.ofPlatform()
              .name(name)
              .daemon()
              .uncaughtExceptionHandler((_, failure) -> result.completeExceptionally(failure))
              .start(() -> result.complete(CommandRun.of(words.toArray(String[]::new))));
      command = new Command(thread, result);
    }
    return this;
  }

  public boolean isStarted() {
    return authority != null || command != null || process != null;
  }

  /** Returns whether the server is started and has not ended by itself. */
  public boolean isAlive() {
    return (authority != null && !authority.terminated().isDone())
        || (command != null && !command.result().isDone())
        || (process != null && process.isAlive());
  }

  /** Returns an embedded authority. */
  public Authority embedded() {
    return Objects.requireNonNull(authority, name + " is not a started, embedded authority");
  }

  /** Waits until {@code /ready} succeeds: an authority votes, and the others reach a quorum. */
  public Server awaitReady() {
    await("/ready", response -> response.status() == 200);
    return this;
  }

  /** Waits until the server serves HTTP, whether it is ready or not. */
  public Server awaitListening() {
    await("/health", response -> response.status() != 0);
    return this;
  }

  /** Waits until a field of {@code /status} has a value. An array is compared as JSON. */
  public void awaitStatus(String field, Object value) {
    await(
        "/status",
        response -> {
          JsonNode found = response.json().path(field);
          return (found.isArray() ? found.toString() : found.asString("")).equals(value.toString());
        });
  }

  private void await(String path, Predicate<Response> wanted) {
    Poll.until(
        () -> {
          assertTrue(isAlive(), () -> name + " has ended: " + lastWords());
          return get(path);
        },
        wanted);
  }

  private String lastWords() {
    return authority != null
        ? String.valueOf(awaitFailure())
        : command != null ? awaitExit().toString() : LogTail.of(log, 15);
  }

  /** Waits until an embedded authority has failed, and returns the reason. */
  public Throwable awaitFailure() {
    Throwable reason =
        embedded()
            .terminated()
            .handle((_, failure) -> failure)
            .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
    authority = null;
    return Objects.requireNonNull(reason);
  }

  /** Waits until an embedded gateway or web node has ended, and returns its result. */
  public CommandRun awaitExit() {
    CommandRun result =
        Objects.requireNonNull(command)
            .result()
            .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
    command = null;
    return result;
  }

  /** Stops the server if it is started, as SIGTERM does. It must stop cleanly. */
  public void stop() {
    Command embedded = command;
    assertTrue(
        tryStop(),
        () ->
            name
                + " did not stop cleanly"
                + (embedded == null ? "" : ": " + embedded.result().join()));
  }

  /** Stops a server that may be damaged, and returns whether it stopped cleanly. */
  public boolean tryStop() {
    boolean isClean = true;
    if (authority != null) {
      isClean = authority.stop();
      authority = null;
    } else if (command != null) {
      Command running = command;
      Await.until(() -> StopSignal.requestFor(running.thread()) || running.result().isDone());
      isClean = awaitExit().exitCode() == 0;
    } else if (process != null) {
      process.destroy();
      isClean = awaitProcess() == 0;
    }
    return isClean;
  }

  /** Sends SIGKILL to the process if it is started, and waits for its end. */
  public void kill() {
    assertTrue(isProcess(), name + " cannot be killed; call asProcess before it starts");
    if (process != null) {
      process.destroyForcibly();
      var _ = awaitProcess();
    }
  }

  /**
   * Makes an embedded machine of a cluster fail, without a handover, by taking a lock file away.
   */
  public void crash() throws IOException {
    Files.delete(settings().data().resolve("shards/0/lock"));
    assertInstanceOf(IOException.class, awaitFailure());
  }

  /** Process.onExit would wait for the common pool, which other tests may occupy. */
  private int awaitProcess() {
    Process ending = Objects.requireNonNull(process);
    Await.until(() -> !ending.isAlive(), () -> name + " does not end");
    process = null;
    return ending.exitValue();
  }

  public ProcessHandle handle() {
    return Objects.requireNonNull(process, name + " is not a started process").toHandle();
  }

  /** Sends a signal, such as STOP or CONT, to the process, and waits for STOP to take effect. */
  public void signal(String signal) throws IOException, InterruptedException {
    assertEquals(
        0, new ProcessBuilder("kill", "-" + signal, "" + handle().pid()).start().waitFor());
    // A thread stops only when it leaves its system call, and can change files until then.
    Path threads = Path.of("/proc", "" + handle().pid(), "task");
    if (signal.equals("STOP") && Files.isDirectory(threads)) {
      Poll.until(() -> areStopped(threads));
    }
  }

  /** The state follows the name in parentheses (proc_pid_stat(5)). */
  private static boolean areStopped(Path threads) {
    try (Stream<Path> listing = Files.list(threads)) {
      for (Path thread : listing.toList()) {
        String stat = Files.readString(thread.resolve("stat"));
        if (!stat.startsWith(") T", stat.lastIndexOf(')'))) {
          return false;
        }
      }
      return true;
    } catch (IOException _) {
      return false; // A thread has just ended.
    }
  }

  @Override
  public void close() {
    stop();
  }

  // Commands

  /** Runs a command with this server's {@code --config}; see {@link Commands#run}. */
  public CommandRun run(String words, Object... options) {
    return Commands.run(words, "--config", config, options);
  }

  /** Runs a command with this server's {@code --config}; see {@link Commands#expect}. */
  public CommandRun expect(int exitCode, String words, Object... options) {
    return Commands.expect(exitCode, words, "--config", config, options);
  }

  /** Runs a command with this server's {@code --config}; see {@link Commands#json}. */
  public JsonNode json(int exitCode, String words, Object... options) {
    return Commands.json(exitCode, words, "--config", config, options);
  }

  /**
   * Runs {@code cluster replace}, which must succeed. The command refuses during an election, which
   * a stopped leader or a pause of this JVM starts, so it is repeated while it finds no quorum.
   */
  public CommandRun replaceMachine(Object... options) {
    CommandRun run =
        Poll.until(
            () -> run("cluster replace", options), each -> each.exitCode() != ExitCode.NO_QUORUM);
    assertEquals(ExitCode.DONE, run.exitCode(), run::toString);
    return run;
  }

  /** Approves the committee change that is planned in a directory. */
  public JsonNode approve(Path change, Object... options) {
    return json(
        0, "committee change approve", "--yes", "--plan", change.resolve("plan.json"), options);
  }

  // Requests

  /** Returns the origin of the status pages, which is also that of a gateway's API. */
  public URI statusOrigin() {
    return URI.create("http://" + assertDoesNotThrow(this::statusEndpoint));
  }

  private Endpoint statusEndpoint() throws OperatorException {
    if (kind.equals("gateway")) {
      GatewayConfig.Http http = GatewayConfig.read(config).http();
      return new Endpoint(http.host(), http.port());
    } else if (kind.equals("web")) {
      var status = WebConfig.read(config).status();
      return new Endpoint(status.host(), status.port());
    }
    AuthorityConfig.Http http = settings().http();
    return new Endpoint(http.host(), authority == null ? http.port() : authority.httpPort());
  }

  /** Fetches a status page, such as {@code /status?shard=1}. */
  public Response get(String path) {
    URI origin = statusOrigin();
    // Only authorities run on a NamespaceNetwork.
    boolean needsToken = kind.equals("authority") && !origin.getHost().startsWith("127.");
    return Response.get(
        origin + path,
        needsToken ? Credentials.NONE.orTokenBeside(settings().committee()).token() : null);
  }

  /** Fetches {@code /status}. It has no fields if the server does not answer. */
  public JsonNode status() {
    return get("/status").json();
  }

  /** Returns the value of a series, given with its labels. */
  public double metric(String series) {
    return get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " has no " + series));
  }

  /** Returns the site API of a gateway, or that of a web node. */
  public SiteApi api() throws IOException, OperatorException {
    if (kind.equals("web")) {
      return new SiteApi(WebConfig.read(config).origin() + "/api", null);
    }
    Path token = Objects.requireNonNull(GatewayConfig.read(config).http().tokenFile());
    return new SiteApi(statusOrigin().toString(), Files.readString(token).strip());
  }

  /** Sends one message to an authority, without a client's routing or retries. */
  public Message ask(Message request) {
    try {
      return NodeConnection.ask(settings(), request, TIMEOUT_SECONDS);
    } catch (IOException | CompletionException e) {
      throw new AssertionError(name + " did not answer " + request, e);
    }
  }

  /** Repeats a message until the response has a type. */
  public <T> T askUntil(Class<T> type, Message request) {
    return type.cast(Poll.until(() -> ask(request), type::isInstance));
  }

  /** Repeats a message while it is refused with one of these codes. */
  public Message askDespite(Message request, ErrorCode... codes) {
    return Poll.until(
        () -> ask(request),
        response ->
            !(response instanceof ErrorMessage error && List.of(codes).contains(error.code())));
  }

  @Override
  public String toString() {
    return name;
  }
}
