package io.meshpay.protocol.file;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.InvalidLinkException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.function.UnaryOperator;

/** Keeps a committee file up to date as the committee changes. */
public final class CommitteeUpdater {
  private CommitteeUpdater() {}

  /**
   * Atomically replaces a committee file if it is from an earlier epoch than {@code newer}, and
   * creates it if it does not exist. Several processes may update the same file at once. Edited
   * endpoints and lists of machines that only the file has are kept.
   *
   * @return whether the file was written
   * @throws InvalidLinkException if the file belongs to another ledger or to a fork; it is
   *     unchanged
   * @throws InvalidCommitteeException if the file is invalid; it is unchanged
   */
  public static synchronized boolean update(Path file, Committee newer)
      throws IOException, InvalidLinkException {
    Path target = DurableFiles.target(file).toAbsolutePath();
    boolean exists = Files.exists(target);
    Committee written = newer;
    if (exists) {
      if (!Files.isRegularFile(target)) {
        throw new FileSystemException(file.toString(), null, "not a regular file");
      }
      Committee stored = CommitteeReader.readCommittee(target);
      if (stored.chain().merge(newer.chain()).current().epoch() == stored.epoch()) {
        return false;
      }
      written = newer.withLocalEndpointsOf(stored);
    }
    write(target, written, exists);
    return true;
  }

  /**
   * Atomically replaces a committee file with an edit of its addresses, unless that changes
   * nothing.
   */
  public static synchronized void edit(Path file, UnaryOperator<Committee> edit)
      throws IOException {
    Path target = DurableFiles.target(file).toAbsolutePath();
    Committee stored = CommitteeReader.readCommittee(target);
    Committee edited = edit.apply(stored);
    if (!edited.equals(stored)) {
      write(target, edited, true);
    }
  }

  private static void write(Path target, Committee written, boolean exists) throws IOException {
    if (exists && !Files.isWritable(target)) {
      throw new AccessDeniedException(target.toString());
    }
    // Each process has its own draft, because wallets share a committee file without a lock.
    Path draft =
        DurableFiles.draftOf(
            target.resolveSibling(target.getFileName() + "." + ProcessHandle.current().pid()));
    try {
      try (FileChannel channel =
          FileChannel.open(
              draft,
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE,
              StandardOpenOption.TRUNCATE_EXISTING)) {
        DurableFiles.writeAndForce(
            channel,
            ByteBuffer.wrap(CommitteeJson.write(written).getBytes(StandardCharsets.UTF_8)));
      }
      if (exists) {
        copyAccess(target, draft);
      }
      DurableFiles.move(draft, target);
    } finally {
      Files.deleteIfExists(draft);
    }
    DurableFiles.forceFolderOf(target);
  }

  /** Keeps the file readable for a service when root, or another user, updates it. */
  private static void copyAccess(Path from, Path to) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
    if (view == null) {
      return;
    }
    PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
    PosixFileAttributes created = view.readAttributes();
    view.setPermissions(old.permissions());
    if (!created.owner().equals(old.owner())) {
      view.setOwner(old.owner());
      view.setGroup(old.group());
    }
  }
}
