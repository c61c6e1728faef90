package io.meshpay.authority.probe;

import io.meshpay.authority.probe.EndpointProbeResult.Responder;
import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Probes an authority's endpoint as a client would: connects and requests account information,
 * which the authority signs together with the request id. This proves which authority listens
 * there.
 */
public final class EndpointProbe {
  /** Applies to the connection and to the response separately. */
  private static final int TIMEOUT_MILLIS = 3_000;

  private final Vertx vertx;
  private final NodeConnector connector;
  private final Committee committee;
  private final int authority;
  private final LongSupplier requestIds;

  /**
   * @param authority the index of the authority to probe
   * @param requestIds supplies unpredictable ids, so that responses cannot be replayed
   */
  public EndpointProbe(
      Vertx vertx,
      NodeConnector connector,
      Committee committee,
      int authority,
      LongSupplier requestIds) {
    this.vertx = vertx;
    this.connector =
        new NodeConnector(
            connector.network(),
            connector.limits().withConnectTimeoutMillis(TIMEOUT_MILLIS),
            connector.security());
    this.committee = committee;
    this.authority = authority;
    this.requestIds = requestIds;
  }

  /** Runs one probe. The future completes within a few seconds and never fails. */
  public Future<EndpointProbeResult> run() {
    AccountInfoRequest request = new AccountInfoRequest(requestIds.getAsLong(), member().key());
    ResponseReceiver receiver = new ResponseReceiver(request);
    return vertx
        .executeBlocking(this::address, false)
        .compose(address -> connector.connectTcp(authority, address, receiver))
        .timeout(2L * TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .compose(link -> send(link, request, receiver))
        .otherwise(EndpointProbe::noResponse);
  }

  private AuthorityMember member() {
    return committee.members().get(authority);
  }

  /** Resolves the endpoint, which may block. */
  private InetSocketAddress address() throws UnknownHostException {
    Endpoint endpoint = member().endpoint();
    InetSocketAddress address = new InetSocketAddress(endpoint.host(), endpoint.port());
    if (address.isUnresolved()) {
      throw new UnknownHostException(endpoint.host() + " cannot be resolved to an address");
    }
    return address;
  }

  private static Future<EndpointProbeResult> send(
      CloseableLink link, AccountInfoRequest request, ResponseReceiver receiver) {
    byte[] message = MessageCodec.encode(request);
    link.send(new UnsafeBuffer(message), 0, message.length);
    link.flush();
    return receiver
        .promise
        .future()
        .timeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .eventually(link::close);
  }

  private static EndpointProbeResult noResponse(Throwable failure) {
    return new EndpointProbeResult(
        Responder.NOBODY,
        failure instanceof TimeoutException || failure instanceof ConnectTimeoutException
            ? "no response within " + Duration.ofMillis(TIMEOUT_MILLIS).toSeconds() + " s"
            : FailureText.describe(failure));
  }

  private EndpointProbeResult classify(AccountInfoRequest request, Message message) {
    if (message instanceof ErrorMessage) {
      return new EndpointProbeResult(Responder.UNKNOWN, message.toString());
    }
    if (message instanceof AccountInfoResponse response
        && response.requestId() == request.requestId()
        && new CertificateCheck(committee, SignatureVerifiers.best())
            .checkAccountInfo(response.info().toBytes(), response.seal())
            .isValid()) {
      int signer = response.seal().authority();
      return signer == authority
          ? EndpointProbeResult.ITSELF
          : another(committee.members().get(signer).name());
    }
    return another("an authority with another key, or of another committee,");
  }

  private static EndpointProbeResult another(String who) {
    return new EndpointProbeResult(Responder.ANOTHER, who);
  }

  /** Completes the probe with the first event on the link. */
  private final class ResponseReceiver implements FrameReceiver {
    private final AccountInfoRequest request;
    private final Promise<EndpointProbeResult> promise = Promise.promise();

    ResponseReceiver(AccountInfoRequest request) {
      this.request = request;
    }

    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      try {
        promise.tryComplete(classify(request, MessageCodec.decode(buffer, offset, length)));
      } catch (MalformedMessageException e) {
        onMalformed();
      } finally {
        link.completed(1);
      }
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {
      onMalformed();
    }

    private void onMalformed() {
      promise.tryComplete(another("a service other than MeshPay"));
    }

    @Override
    public void onClosed(Link link) {
      promise.tryComplete(
          new EndpointProbeResult(
              Responder.NOBODY, "the connection was closed without a response"));
    }
  }
}
