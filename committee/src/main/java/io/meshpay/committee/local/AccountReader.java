package io.meshpay.committee.local;

import io.meshpay.mesh.link.FrameChannel;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Queries accounts at a single authority over a dedicated connection. Returns that authority's
 * signed view rather than the view of a quorum.
 */
public final class AccountReader implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;

  private final int authority;
  private final CertificateCheck check;
  private final Socket socket;
  private final @Nullable MeshSecurity security;
  private @Nullable FrameChannel channel;
  private long nextRequestId = 1;

  /**
   * Connects to an authority, or to the first machine of a cluster that accepts.
   *
   * @param meshKeys null if the committee has none
   * @param authority its index in the committee
   */
  public AccountReader(Committee committee, @Nullable MeshKeys meshKeys, int authority)
      throws IOException {
    this.authority = authority;
    check = new CertificateCheck(committee, SignatureVerifiers.best());
    Set<Endpoint> endpoints = new LinkedHashSet<>();
    endpoints.add(committee.members().get(authority).endpoint());
    endpoints.addAll(committee.machines(authority));
    socket = connectToAny(endpoints.iterator());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    security = meshKeys == null ? null : MeshSecurity.of(committee, meshKeys);
  }

  private static Socket connectToAny(Iterator<Endpoint> endpoints) throws IOException {
    while (true) {
      Endpoint endpoint = endpoints.next();
      Socket attempt = new Socket();
      try {
        attempt.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), TIMEOUT_MILLIS);
        return attempt;
      } catch (IOException unreachable) {
        attempt.close();
        if (!endpoints.hasNext()) {
          throw unreachable;
        }
      }
    }
  }

  /**
   * Returns the authority's view of an account.
   *
   * @throws IOException also if the response lacks the authority's valid signature
   */
  public AccountInfo read(PublicKey account) throws IOException {
    if (channel == null) {
      channel = FrameChannel.open(socket, security);
    }
    long requestId = nextRequestId++;
    channel.send(MessageCodec.encode(new AccountInfoRequest(requestId, account)));
    if (decode(channel.receive()) instanceof AccountInfoResponse response
        && response.requestId() == requestId
        && response.info().account().equals(account)
        && response.seal().authority() == authority
        && check.checkAccountInfo(response.info().toBytes(), response.seal()).isValid()) {
      return response.info();
    }
    throw new IOException(
        "authority " + authority + " sent no validly signed response for account " + account);
  }

  private Message decode(byte[] message) throws IOException {
    try {
      return MessageCodec.decode(new UnsafeBuffer(message), 0, message.length);
    } catch (MalformedMessageException e) {
      throw new IOException("authority " + authority + " sent a malformed message", e);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
