package io.meshpay.cluster.transfer;

import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.RecordCursor;
import io.meshpay.state.journal.format.RecordKind;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentPageCache;
import java.io.IOException;

/**
 * The valid records of a journal segment, which may still be growing.
 *
 * @param endOffset the offset after the last valid record
 * @param position the position of the last change
 * @param isEnded whether the last record is END
 */
record SegmentScan(SegmentHeader header, long endOffset, long position, boolean isEnded) {
  static SegmentScan of(
      ReadableFile file, String name, JournalIdentity identity, SegmentPageCache pages)
      throws IOException {
    SegmentHeader header = SegmentHeader.read(file, name, identity);
    pages.use(file, header.segmentBytes());
    RecordCursor cursor = new RecordCursor(pages, header);
    RecordKind kind = cursor.next();
    while (kind != null && kind != RecordKind.END) {
      kind = cursor.next();
    }
    return new SegmentScan(header, cursor.nextOffset(), cursor.position(), kind != null);
  }
}
