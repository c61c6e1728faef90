package io.meshpay.node.http;

import tools.jackson.databind.node.ObjectNode;

/**
 * A node's liveness and readiness, as reported to health probes.
 *
 * @param isHealthy false once the node has failed and needs a restart
 * @param isReady whether the node is serving requests
 * @param state the node's state in one word
 * @param reason a human-readable reason for not being ready; empty when ready
 * @param surroundings external conditions, such as contact with the other authorities; they may be
 *     degraded even when the node is ready
 */
public record NodeHealth(
    boolean isHealthy, boolean isReady, String state, String reason, ObjectNode surroundings) {
  /** Creates a result that reports no external conditions. */
  public NodeHealth(boolean isHealthy, boolean isReady, String state, String reason) {
    this(isHealthy, isReady, state, reason, JsonTrees.object());
  }

  /** Returns a copy with the given external conditions. */
  public NodeHealth withSurroundings(ObjectNode others) {
    return new NodeHealth(isHealthy, isReady, state, reason, others);
  }
}
