package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.net.BlobDownload;
import io.meshpay.core.change.opening.Report;
import io.meshpay.protocol.committee.Committee;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The downloads of one kind of reported blob. Members that report the same blob share one. */
final class ReportedBlobs<T> {
  /** Parses untrusted bytes. */
  interface Parser<T> {
    T parse(byte[] bytes) throws InvalidChangeException, IOException;
  }

  private final BallotSession session;
  private final Function<Report, BlobId> idOf;
  private final Parser<T> parser;
  private final int bytesMax;
  private final Map<BlobId, BlobDownload> running = new HashMap<>();
  private final Map<BlobId, T> parsed = new HashMap<>();

  ReportedBlobs(
      BallotSession session, Function<Report, BlobId> idOf, Parser<T> parser, int bytesMax) {
    this.session = session;
    this.idOf = idOf;
    this.parser = parser;
    this.bytesMax = bytesMax;
  }

  /** Frees every blob that none of these reports names. */
  void retain(Collection<Report> reports) {
    Set<BlobId> wanted = reports.stream().map(idOf).collect(Collectors.toSet());
    parsed.keySet().retainAll(wanted);
    running.forEach((id, download) -> {
      if (!wanted.contains(id)) {
        download.cancel();
      }
    });
    running.keySet().retainAll(wanted);
  }

  /**
   * Starts the missing downloads, except of blobs that are implausibly long.
   *
   * @param slackBytes by how much a blob may exceed twice the length that an honest member reaches
   */
  void fetch(Collection<Report> reports, long slackBytes) {
    Committee base = session.signatures().committee();
    Map<Integer, Long> lengths = new TreeMap<>();
    reports.forEach(report -> lengths.put(report.authority(), (long) idOf.apply(report).bytes()));
    long limit = Math.min(bytesMax, 2 * VotingPower.vouched(base, lengths) + slackBytes);
    for (Report report : reports) {
      BlobId id = idOf.apply(report);
      if (id.bytes() <= limit && !parsed.containsKey(id)) {
        running
            .computeIfAbsent(
                id,
                _ ->
                    new BlobDownload(
                        session.requests(), session.scope(), id, bytes -> onComplete(id, bytes)))
            .addPeers(List.of(base.members().get(report.authority())));
      }
    }
  }

  private void onComplete(BlobId id, byte[] bytes) {
    running.remove(id);
    try {
      parsed.put(id, parser.parse(bytes));
    } catch (InvalidChangeException | IOException malformed) {
      // Only a Byzantine member signs a malformed blob. Its report stays unusable.
    }
  }

  boolean isIdle() {
    return running.isEmpty();
  }

  @Nullable T of(Report report) {
    return parsed.get(idOf.apply(report));
  }
}
