package io.meshpay.client.command;

import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.protocol.order.Order;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What the owner of a wallet may have to run next, with the files as they were given. */
record NextSteps(Path wallet, Path committee) {
  /** Finishes the pending payment. */
  String resume() {
    return command("resume");
  }

  /** Shows all receipts. */
  String history() {
    return command("history") + " --json";
  }

  /** Tells whether a request has been paid. */
  String check(PaymentRequest request) {
    return command("request") + " " + Launcher.line("--check", request.text());
  }

  /** Gives a payment back. */
  String refund(Order payment) {
    return command("refund") + " --order " + Results.shortDigest(payment);
  }

  private String restore() {
    return command("history") + " --from-committee --all --save";
  }

  /** What he should be told of a wallet that was opened, once; null if there is nothing. */
  @Nullable String notice(Wallet opened) {
    String notice = opened.notice();
    return notice == null ? null : notice + ". " + fetching();
  }

  /** What it means that a part of the wallet's history can't be read. */
  String describeLoss(long bytes) {
    return bytes
        + " bytes of the wallet's history can't be read, so payments may be missing. "
        + fetching();
  }

  private String fetching() {
    return "To fetch what authorities have of them: " + restore();
  }

  private String command(String name) {
    return Launcher.command("wallet", name, "--wallet", wallet, "--committee", committee);
  }
}
