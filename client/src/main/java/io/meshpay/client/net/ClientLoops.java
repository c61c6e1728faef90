package io.meshpay.client.net;

import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportUnavailableException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A pool of event loops that many clients can share. An application with a single client does not
 * need one: the client opens its own.
 */
public final class ClientLoops implements AutoCloseable {
  private static final int RESOLVERS_MAX = 8;
  private static final long CLOSE_SECONDS_MAX = 5;

  private final MeshVertx mesh;
  private final List<ClientLoop> loops;

  private ClientLoops(MeshVertx mesh, int loops, @Nullable MeshKeys meshKeys) {
    this.mesh = mesh;
    this.loops = IntStream.range(0, loops).mapToObj(i -> new ClientLoop(mesh, meshKeys)).toList();
  }

  /**
   * Starts the event loops.
   *
   * @param options only the transport, interface and mesh keys are used
   * @param loops the number of loops, each with its own thread
   */
  public static ClientLoops open(ClientOptions options, int loops) throws NoTransportException {
    VertxOptions vertxOptions =
        new VertxOptions()
            .setEventLoopPoolSize(loops)
            .setWorkerPoolSize(RESOLVERS_MAX)
            .setFileSystemOptions(
                new FileSystemOptions()
                    .setFileCachingEnabled(false)
                    .setClassPathResolvingEnabled(false));
    try {
      MeshVertx mesh =
          MeshVertx.open(
              Vertx.builder().with(vertxOptions), options.transport(), options.interfaceName());
      return new ClientLoops(mesh, loops, options.meshKeys());
    } catch (TransportUnavailableException e) {
      throw new NoTransportException(e);
    }
  }

  public List<ClientLoop> loops() {
    return loops;
  }

  /** Describes the transport in use, and why no better one is available. */
  public String transport() {
    return mesh.transport().describe();
  }

  /**
   * Stops all clients, closes their connections and stops the threads. Must not be called on an
   * event loop.
   */
  @Override
  public void close() {
    CompletableFuture<?>[] stopped =
        loops.stream().map(ClientLoops::stop).toArray(size -> new CompletableFuture<?>[size]);
    CompletableFuture.allOf(stopped)
        .thenCompose(done -> closeNetworks())
        .handle((done, cause) -> cause)
        .thenCompose(cause -> mesh.close().toCompletionStage())
        .orTimeout(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
        .handle((done, cause) -> cause)
        .join();
  }

  private static CompletableFuture<Void> stop(ClientLoop loop) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    try {
      loop.context()
          .runOnContext(now -> {
            var _ = loop.closeClients().onComplete(done -> stopped.complete(null));
          });
    } catch (RejectedExecutionException closed) {
      stopped.complete(null);
    }
    return stopped;
  }

  private CompletableFuture<Void> closeNetworks() {
    List<Future<Void>> closing = loops.stream().map(ClientLoop::closeNetwork).toList();
    return Future.join(closing).<Void>mapEmpty().toCompletionStage().toCompletableFuture();
  }
}
