package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.status.MeshMetrics;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.dtn.DtnAuthorityAdapter;
import io.meshpay.mesh.dtn.DtnNode;
import io.meshpay.mesh.dtn.DtnPayment;
import io.meshpay.mesh.dtn.DtnService;
import io.meshpay.mesh.dtn.DtnSettings;
import io.meshpay.mesh.dtn.DtnSignatureCheck;
import io.meshpay.mesh.dtn.DtnSocketConfig;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Connects an authority to store-and-forward (DTN) nodes. Payments that they deliver enter the
 * pipeline like any client's requests.
 */
final class DtnComponent implements Link, AutoCloseable {
  private final FrameReceiver pipeline;
  private final int messageBytesMax;
  private final DtnService radio;

  /** Confined to the DTN node's thread; null until that thread runs. */
  private @Nullable DtnAuthorityAdapter dtnService;

  private DtnComponent(
      AuthorityFiles files,
      MeshSecurity security,
      FrameReceiver pipeline,
      int messageBytesMax,
      DtnSocketConfig place) {
    this.pipeline = pipeline;
    this.messageBytesMax = messageBytesMax;
    Committee committee = files.committee();
    radio =
        DtnService.open(
            new DtnService.Dependencies(
                committee,
                security.newGroupCipher(),
                DtnSignatureCheck.of(new CertificateCheck(committee, SignatureVerifiers.best())),
                DtnSettings.DEFAULT),
            place,
            this::onChange);
    radio.execute(
        dtnNode -> dtnService = new DtnAuthorityAdapter(files.index(), dtnNode, this::submit));
  }

  /**
   * Starts serving DTN nodes.
   *
   * @param pipeline receives the requests
   * @return null if the committee is too large for store-and-forward
   */
  static @Nullable DtnComponent open(
      AuthorityFiles files,
      MeshSecurity security,
      FrameReceiver pipeline,
      int messageBytesMax,
      DtnSocketConfig place) {
    return files.committee().members().size() > DtnNode.AUTHORITIES_MAX
        ? null
        : new DtnComponent(files, security, pipeline, messageBytesMax, place);
  }

  /** Exposes the DTN load in metrics and discovery announcements. */
  void registerMetrics(MeshMetrics metrics, MeshDiscovery discovery) {
    discovery.advertiseDtnNode(radio::payments);
    metrics.add(radio);
  }

  private void onChange(DtnPayment payment) {
    if (dtnService != null) {
      dtnService.onChange(payment);
    }
  }

  private void submit(Message.Request request) {
    byte[] message = MessageCodec.encode(request);
    pipeline.onFrame(this, Buffers.of(message), 0, message.length);
  }

  @Override
  public int messageBytesMax() {
    return messageBytesMax;
  }

  /** Receives a response from the pipeline. */
  @Override
  public void send(DirectBuffer buffer, int offset, int length) {
    try {
      if (MessageCodec.decode(buffer, offset, length) instanceof Message.Response response) {
        radio.execute(_ -> {
          if (dtnService != null) {
            dtnService.onResponse(response);
          }
        });
      }
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("the pipeline sent a malformed response", e);
    }
  }

  @Override
  public void flush() {}

  @Override
  public void completed(int frames) {}

  @Override
  public void close() {
    radio.close();
  }
}
