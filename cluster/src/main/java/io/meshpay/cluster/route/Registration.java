package io.meshpay.cluster.route;

/**
 * Ends a registration with the {@link ShardRouter}. Frames already being delivered still arrive.
 */
public interface Registration extends AutoCloseable {
  @Override
  void close();
}
