package io.meshpay.authority.history;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.net.AuthoritySender;
import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.net.Requests;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.memory.MemoryProfile;
import io.meshpay.protocol.message.Message;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains the history that a member lacks because it joined later or ended an epoch behind the
 * others. It runs on a thread of its own, and a failure never affects payments. Its memory does not
 * grow with the number of payments, and it resumes from its last checkpoint.
 */
public final class HistoryBackfill {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryBackfill.class);

  /** Lets the payments that have waited for the change go first. */
  private static final long START_MICROS = 1_000_000;

  private static final long RETRY_MILLIS = TimeUnit.MINUTES.toMillis(10);
  private static final long CHECKPOINT_BYTES = (MemoryProfile.isSmall() ? 2L : 8L) << 20;
  private static final long CHECKPOINT_MICROS = TimeUnit.SECONDS.toMicros(30);
  private static final long PROGRESS_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** Far more than the requests in flight. Further responses are dropped, and requested again. */
  private static final int REPLIES_MAX = 1024;

  private final Committee committee;
  private final Committee opened;
  private final int self;
  private final EpochDirectories directories;
  private final long reserveBytes;
  private final BlockingQueue<ChangeNetwork.Reply> replies = new ArrayBlockingQueue<>(REPLIES_MAX);

  private HistoryBackfill(
      Committee committee,
      Committee opened,
      int self,
      EpochDirectories directories,
      long reserveBytes) {
    this.committee = committee;
    this.opened = opened;
    this.self = self;
    this.directories = directories;
    this.reserveBytes = reserveBytes;
  }

  /**
   * Returns the backfill that a member needs, or null if it needs none.
   *
   * @param reserveBytes the disk space that must stay free for the current journal
   */
  public static @Nullable HistoryBackfill find(
      Committee committee, int self, EpochDirectories directories, long reserveBytes) {
    for (Committee opened : committee.chain().committees().reversed()) {
      long before = opened.epoch() - 1;
      if (opened.epoch() == committee.genesisEpoch()
          || new ImportedHistory(directories, opened).isComplete()
          || !Files.exists(directories.state(opened.epoch()))
          || isDeletedByOperator(directories, before)) {
        return null;
      }
      if (!directories.isComplete(before)) {
        return new HistoryBackfill(committee, opened, self, directories, reserveBytes);
      }
    }
    return null;
  }

  private static boolean isDeletedByOperator(EpochDirectories directories, long epoch) {
    return !directories.hasData(epoch)
        && Files.exists(directories.folder(epoch).resolve(DataMarkerFiles.IDS));
  }

  /** Passes on a peer's response. Thread-safe. */
  public void onResponse(AuthorityMember from, Message.Response response) {
    var _ = replies.offer(new ChangeNetwork.Reply(from, response));
  }

  /** Runs until the history is complete, or the thread is interrupted. */
  public void run(AuthoritySender sender) {
    try {
      while (true) {
        try {
          attempt(new Requests(sender, HistoryBackfill::nowMicros));
          return;
        } catch (IOException e) {
          if (Thread.currentThread().isInterrupted()) {
            return;
          }
          LOG.warn(
              "cannot obtain the history before epoch {}, and will retry in ten minutes: {}",
              opened.epoch(),
              FailureText.describe(e));
          Thread.sleep(RETRY_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void attempt(Requests requests) throws IOException, InterruptedException {
    TimeUnit.MICROSECONDS.sleep(START_MICROS);
    List<HistoryDownload.Payer> payers = payers();
    long total = payers.stream().mapToLong(HistoryDownload.Payer::end).sum();
    ImportedHistory history = new ImportedHistory(directories, opened);
    try {
      ExternalSorter sorter = history.download();
      download(payers, total, sorter, history.folder(), requests);
      LOG.info(
          "downloaded the history before epoch {}, and is writing it in order", opened.epoch());
      history.commit(sorter);
    } catch (ExternalSorter.DamagedException | InvalidChangeException e) {
      history.discard();
      throw new IOException(e.getMessage() + ", so the download starts again", e);
    }
    LOG.info("obtained the history before epoch {}: {} sequence numbers", opened.epoch(), total);
  }

  private List<HistoryDownload.Payer> payers() throws IOException {
    List<HistoryDownload.Payer> payers = new ArrayList<>();
    byte[] state = Files.readAllBytes(directories.state(opened.epoch()));
    try {
      Opening opening = Opening.parse(Files.readAllBytes(directories.opening(opened.epoch())));
      if (!opening.digest().equals(opened.genesisDigest())
          || !BlobId.of(state).equals(opening.header().state())) {
        throw new InvalidChangeException("they are not the sealed ones");
      }
    } catch (InvalidChangeException e) {
      throw new IOException(
          "the files opening and state in %s are corrupt; copy them from another member"
              .formatted(directories.folder(opened.epoch())),
          e);
    }
    EpochState.parse(state)
        .forEachAccount(each -> {
          if (each.nextSequenceNumber() > 0) {
            payers.add(new HistoryDownload.Payer(each.account(), each.nextSequenceNumber()));
          }
        });
    return payers;
  }

  private void download(
      List<HistoryDownload.Payer> payers,
      long total,
      ExternalSorter sorter,
      Path folder,
      Requests requests)
      throws IOException, InterruptedException, InvalidChangeException {
    HistoryDownload download =
        new HistoryDownload(
            new CertificateCheck(committee, SignatureVerifiers.best()),
            self,
            opened.epoch(),
            requests,
            payers,
            HistoryDownload.Position.parse(sorter.position()),
            (certificate, sortMicros) -> sorter.add(sortMicros, certificate.toBytes()));
    long checkpointMicros = nowMicros();
    long progressMicros = nowMicros() - PROGRESS_MICROS;
    boolean isStallLogged = false;
    while (!download.isComplete()) {
      ChangeNetwork.Reply reply =
          replies.poll(requests.tick() - nowMicros(), TimeUnit.MICROSECONDS);
      if (reply != null) {
        requests.onResponse(reply.from(), reply.response());
      }
      if (sorter.bufferedBytes() >= CHECKPOINT_BYTES
          || (sorter.bufferedBytes() > 0 && nowMicros() - checkpointMicros >= CHECKPOINT_MICROS)) {
        checkpoint(sorter, download, folder);
        checkpointMicros = nowMicros();
      }
      if (reply != null && nowMicros() - progressMicros >= PROGRESS_MICROS) {
        progressMicros = nowMicros();
        LOG.info(
            "downloading the history before epoch {}: {} of {} sequence numbers",
            opened.epoch(),
            download.position().obtained(payers),
            total);
      }
      if (download.hasStalled() && !isStallLogged) {
        isStallLogged = true;
        LOG.warn(
            "too few members serve the history before epoch {}, so this one cannot serve it yet."
                + " Start them, and mount their archives; see docs/reference/messages.md#history-of-earlier-epochs",
            opened.epoch());
      }
    }
    checkpoint(sorter, download, folder);
  }

  private void checkpoint(ExternalSorter sorter, HistoryDownload download, Path folder)
      throws IOException {
    // The journal, its preallocated segment and its index take up to twice the downloaded bytes.
    if (Files.getFileStore(folder).getUsableSpace() < reserveBytes + 2 * sorter.bytes()) {
      throw new IOException("it would fill the disk of " + folder + "; free some space");
    }
    sorter.checkpoint(download.position().toBytes());
  }

  private static long nowMicros() {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
  }
}
