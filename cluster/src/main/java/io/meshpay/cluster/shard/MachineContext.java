package io.meshpay.cluster.shard;

import io.meshpay.authority.EpochContext;
import io.meshpay.authority.EpochContext.StartKind;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.net.AddressedCalls;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.message.MessageLimits;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * The resources that the services of a machine share during one epoch.
 *
 * @param process its configuration is the one that was read, with the root data directory
 * @param config the configuration with the directory of this epoch
 * @param machines the names of the cluster's machines, by index
 * @param network the network for clients and the other members
 */
public record MachineContext(
    EpochContext process,
    Membership membership,
    StartKind startKind,
    AuthorityConfig config,
    AuthorityFiles files,
    List<String> machines,
    AddressedCalls calls,
    Shards shards,
    Lifecycle lifecycle,
    Vertx vertx,
    MeshNetwork network,
    MeshSecurity security,
    MeterRegistry registry) {
  /** Returns the maximum length of a client's or a peer's message. */
  public int messageBytesMax() {
    return MessageLimits.of(files.committee()).messageBytesMax();
  }
}
