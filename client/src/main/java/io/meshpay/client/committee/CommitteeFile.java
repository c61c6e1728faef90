package io.meshpay.client.committee;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.file.CommitteeReader;
import java.io.IOException;
import java.nio.file.Path;

/** Reads {@code committee.json}. The file is public, so its permissions are not checked. */
public final class CommitteeFile {
  /** The maximum file size. It has room for the longest chain of committees. */
  public static final int BYTES_MAX = CommitteeReader.COMMITTEE_BYTES_MAX;

  private CommitteeFile() {}

  /**
   * Reads a committee file.
   *
   * @throws InvalidCommitteeException if the file is invalid; the message names the file and the
   *     problem
   */
  public static Committee read(Path file) throws IOException {
    return CommitteeReader.readCommittee(file);
  }
}
