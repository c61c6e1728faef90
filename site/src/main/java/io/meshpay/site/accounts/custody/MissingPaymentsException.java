package io.meshpay.site.accounts.custody;

import java.io.IOException;

/** A custodial account cannot be opened, because a restore has lost some of its payments. */
public final class MissingPaymentsException extends IOException {
  private static final long serialVersionUID = 1;

  MissingPaymentsException() {
    super(
        "the ledger lacks payments of the held account that no authority has supplied, so it could"
            + " pay twice. Start all authorities, or restore a newer backup");
  }
}
