package io.meshpay.gateway.replication;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * One change of a ledger. Two ledgers that have the same position agree on all changes up to it.
 *
 * @param change its number, which counts from 1
 * @param tag a random number that was drawn when the change was made
 */
public record LogPosition(long change, long tag) {
  public static final LogPosition NONE = new LogPosition(0, 0);

  void write(DataOutput out) throws IOException {
    out.writeLong(change);
    out.writeLong(tag);
  }

  static LogPosition read(DataInput in) throws IOException {
    return new LogPosition(in.readLong(), in.readLong());
  }
}
