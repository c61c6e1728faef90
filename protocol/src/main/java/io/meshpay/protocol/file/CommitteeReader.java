package io.meshpay.protocol.file;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.GenesisJson;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.text.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Reads the committee and genesis files. Validation errors include the file name; use {@link
 * FailureText#unreadable} to describe I/O errors.
 */
public final class CommitteeReader {
  /** The maximum size of a committee file. It has room for the longest chain of committees. */
  public static final int COMMITTEE_BYTES_MAX = 4 * 1024 * 1024;

  private CommitteeReader() {}

  /**
   * Reads {@code committee.json}.
   *
   * @throws InvalidCommitteeException if the file is invalid; the message names the file and the
   *     error
   */
  public static Committee readCommittee(Path file) throws IOException {
    byte[] bytes = InputFile.read(file, COMMITTEE_BYTES_MAX + 1);
    return parse(
        file,
        "committee",
        new ByteArrayInputStream(bytes),
        reader -> {
          if (bytes.length > COMMITTEE_BYTES_MAX) {
            throw new InvalidCommitteeException(
                "the file is larger than " + COMMITTEE_BYTES_MAX + " bytes");
          }
          return CommitteeJson.read(reader);
        });
  }

  /**
   * Reads {@code genesis.json}, which must match the committee's genesis digest.
   *
   * @throws InvalidCommitteeException if the file is invalid; the message names the file and the
   *     error
   */
  public static Genesis readGenesis(Path file, Committee committee) throws IOException {
    InputFile.requireNoFolder(file);
    return parse(
        file, "genesis", Files.newInputStream(file), reader -> GenesisJson.read(reader, committee));
  }

  private static <T> T parse(Path file, String what, InputStream in, Function<Reader, T> parser)
      throws IOException {
    try (in;
        Reader reader = SavedText.reader(in)) {
      return parser.apply(reader);
    } catch (InvalidCommitteeException e) {
      throw new InvalidCommitteeException(
          "%s file %s is invalid: %s".formatted(what, file, e.getMessage()), e);
    }
  }
}
