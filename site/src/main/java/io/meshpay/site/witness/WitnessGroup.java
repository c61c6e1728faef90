package io.meshpay.site.witness;

import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.raft.Peer;
import io.meshpay.raft.RaftStatus.PeerStatus;
import io.meshpay.site.setup.bundle.MachineManifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The machines that keep a site's log. Everything follows from the manifest and the witness key,
 * which version 1.0.0 installed too, so an upgraded site needs no new bundles.
 *
 * @param id the same for all machines of a site
 * @param members those of this machine's bundle, which the leader brings the Raft group in line
 *     with
 * @param foundersMin how many members must be unused to found the group; it can change
 */
public record WitnessGroup(
    UUID id,
    List<Member> members,
    PinnedTls tls,
    long electionTimeoutMillis,
    IntSupplier foundersMin) {
  /**
   * With fewer, the site cannot pay without every authority, so copies would not keep it running.
   */
  public static final int MEMBERS_MIN = 4;

  // The ports follow the status port of the machine's authority.
  private static final int RAFT_PORT_OFFSET = 6;
  private static final int CLIENT_PORT_OFFSET = 7;

  private static final Pattern REFERRAL = Pattern.compile("(.+)@([0-9.]{7,15}):(\\d{1,5})");

  private static final long CABLE_ELECTION_MILLIS = 1_000;

  /** A radio repeats lost frames and repairs its paths, and each heartbeat takes airtime. */
  private static final long MESH_ELECTION_MILLIS = 1_500;

  /** One machine's addresses for the other members, and for the gateway. */
  public record Member(String machine, InetSocketAddress raft, InetSocketAddress clients) {
    Peer peer(String peerId) {
      return new Peer(peerId, raft.getHostString() + ":" + raft.getPort());
    }
  }

  /**
   * Returns the group of the site in a directory; null if there is no site, it has no log, or this
   * machine has no part in it.
   */
  public static @Nullable WitnessGroup read(Path data) throws IOException {
    if (!Files.exists(data.resolve(MachineManifest.FILE))) {
      return null;
    }
    MachineManifest manifest = MachineManifest.read(data);
    List<Member> members = new ArrayList<>();
    for (MachineManifest.Machine machine : manifest.machines()) {
      machine.services().stream()
          .filter(each -> each.command().equals("authority"))
          .findFirst()
          .map(each -> URI.create(each.statusUrl()).getPort())
          .ifPresent(port ->
              members.add(
                  new Member(
                      machine.name(),
                      new InetSocketAddress(machine.address(), port + RAFT_PORT_OFFSET),
                      new InetSocketAddress(machine.address(), port + CLIENT_PORT_OFFSET))));
    }
    MachineManifest.Machine own = manifest.machine();
    if (members.size() < MEMBERS_MIN
        || !(own.has(MachineManifest.Role.AUTHORITY) || own.has(MachineManifest.Role.GATEWAY))) {
      return null;
    }
    return new WitnessGroup(
        UUID.nameUUIDFromBytes(manifest.site().id().getBytes(StandardCharsets.US_ASCII)),
        List.copyOf(members),
        PinnedTls.derive(MachineManifest.readWitnessKey(data)),
        manifest.network().link() == MachineManifest.Link.MESH
            ? MESH_ELECTION_MILLIS
            : CABLE_ELECTION_MILLIS,
        () -> foundersMin(data, manifest));
  }

  /**
   * A majority of the site's first members finds any existing log, but a majority of later ones may
   * not. Those must all agree, and only once the committee has them, so that an edit can be undone.
   */
  private static int foundersMin(Path data, MachineManifest manifest) {
    Set<String> listed = manifest.authorities().keySet();
    try {
      Committee committee = manifest.machine().services().getFirst().readCommittee(data);
      if (!MachineManifest.namesOf(committee).containsAll(listed)) {
        return Integer.MAX_VALUE;
      }
      return MachineManifest.namesOf(committee.chain().committees().getFirst()).equals(listed)
          ? listed.size() / 2 + 1
          : listed.size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns how a witness names its leader to a client, whose bundle may not list that machine. */
  static String referralTo(PeerStatus leader) {
    return machineOf(leader.id()) + "@" + leader.address();
  }

  /** Returns the witness of a {@linkplain #referralTo referral}; null if it names none. */
  static @Nullable Member referredBy(String referral) {
    Matcher parts = REFERRAL.matcher(referral);
    if (!parts.matches()) {
      return null;
    }
    int port = Integer.parseInt(parts.group(3));
    return new Member(
        parts.group(1),
        new InetSocketAddress(parts.group(2), port),
        new InetSocketAddress(parts.group(2), port - RAFT_PORT_OFFSET + CLIENT_PORT_OFFSET));
  }

  /** Returns null if the machine is not a member. */
  public @Nullable Member member(String machine) {
    return members.stream().filter(each -> each.machine().equals(machine)).findFirst().orElse(null);
  }

  /** A founder's peer id is its machine's name. A later one adds a dot and a random number. */
  static String machineOf(String peerId) {
    return peerId.replaceFirst("\\..*", "");
  }

  SSLContext sslContext() {
    try {
      SSLContext context = SSLContext.getInstance(PinnedTls.PROTOCOL);
      context.init(
          new KeyManager[] {tls.keyManager()}, new TrustManager[] {tls.trustManager()}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime has no " + PinnedTls.PROTOCOL, e);
    }
  }
}
