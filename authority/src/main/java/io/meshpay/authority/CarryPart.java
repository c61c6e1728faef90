package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.status.MeshMetrics;
import io.meshpay.mesh.carry.CarriedPayment;
import io.meshpay.mesh.carry.Carrier;
import io.meshpay.mesh.carry.CarryCheck;
import io.meshpay.mesh.carry.CarryPlace;
import io.meshpay.mesh.carry.CarryRadio;
import io.meshpay.mesh.carry.CarrySettings;
import io.meshpay.mesh.carry.CarryingAuthority;
import io.meshpay.mesh.discovery.MeshDiscovery;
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
 * An authority among people who carry payments to it: to its pipeline they are a client like any
 * other.
 */
final class CarryPart implements Link, AutoCloseable {
  private final FrameReceiver pipeline;
  private final int messageBytesMax;
  private final CarryRadio radio;

  /** The carrier's thread's own; null until it runs. */
  private @Nullable CarryingAuthority desk;

  private CarryPart(
      AuthorityFiles files,
      MeshSecurity security,
      FrameReceiver pipeline,
      int messageBytesMax,
      CarryPlace place) {
    this.pipeline = pipeline;
    this.messageBytesMax = messageBytesMax;
    Committee committee = files.committee();
    radio =
        CarryRadio.open(
            new CarryRadio.Means(
                committee,
                security.toAll(),
                CarryCheck.of(new CertificateCheck(committee, SignatureVerifiers.best())),
                CarrySettings.DEFAULT),
            place,
            this::onChange);
    radio.execute(carrier -> desk = new CarryingAuthority(files.index(), carrier, this::ask));
  }

  /**
   * Begins to serve them.
   *
   * @param pipeline takes requests
   * @return null for a committee whose payments can't be carried
   */
  static @Nullable CarryPart open(
      AuthorityFiles files,
      MeshSecurity security,
      FrameReceiver pipeline,
      int messageBytesMax,
      CarryPlace place) {
    return files.committee().members().size() > Carrier.AUTHORITIES_MAX
        ? null
        : new CarryPart(files, security, pipeline, messageBytesMax, place);
  }

  /** Shows how much there is to do. */
  void show(MeshMetrics metrics, MeshDiscovery discovery) {
    discovery.showCarrier(radio::payments);
    metrics.add(radio);
  }

  private void onChange(CarriedPayment payment) {
    if (desk != null) {
      desk.onChange(payment);
    }
  }

  private void ask(Message.Request request) {
    byte[] message = MessageCodec.encode(request);
    pipeline.onFrame(this, Buffers.of(message), 0, message.length);
  }

  @Override
  public int messageBytesMax() {
    return messageBytesMax;
  }

  /** The pipeline answers. */
  @Override
  public void send(DirectBuffer buffer, int offset, int length) {
    try {
      if (MessageCodec.decode(buffer, offset, length) instanceof Message.Response answer) {
        radio.execute(
            _ -> {
              if (desk != null) {
                desk.onAnswer(answer);
              }
            });
      }
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("the pipeline answers nonsense", e);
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
