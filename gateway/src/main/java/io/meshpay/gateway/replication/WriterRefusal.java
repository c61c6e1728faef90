package io.meshpay.gateway.replication;

import io.meshpay.gateway.ledger.RowCodec;
import java.io.IOException;

/** Why a machine may not write a replicated ledger. */
public enum WriterRefusal {
  CLOSED(
      "this site has been closed, and only its refund host can pay. If the desk machine is lost, close the other machines, and give the refund host its bundle or a backup with --desk"),
  REPLACED(
      "another machine has replaced this desk machine, so this one pays nothing. Switch it off. If"
          + " it is to be the desk machine again, run \"sudo meshpay site restore\" on it"),
  SUPERSEDED("another machine has taken over the ledger, so this one pays nothing"),
  COPY_RUNNING(
      "a machine with a copy of this disk is running and has the newer ledger, so this one pays"
          + " nothing. Switch one of them off"),
  OUTDATED(
      "the ledger on this machine is out of date. Start the gateway, which fetches what is missing"),
  MIGRATED(RowCodec.MIGRATED),
  CORRUPT(
      "the ledger on this machine is corrupt. Start the gateway again, which fetches a new copy"),
  LOG_LOST(
      "the log on the authorities' machines lacks changes that it has confirmed, so it is unknown"
          + " whether this ledger is the newest; see \"If the log is lost\" in docs/event/restore.md");

  private final String message;

  WriterRefusal(String message) {
    this.message = message;
  }

  public String message() {
    return message;
  }

  /** Reports a refusal. Nothing in the ledger has changed. */
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    private final WriterRefusal reason;

    public RefusedException(WriterRefusal reason) {
      super(reason.message());
      this.reason = reason;
    }

    public WriterRefusal reason() {
      return reason;
    }
  }
}
