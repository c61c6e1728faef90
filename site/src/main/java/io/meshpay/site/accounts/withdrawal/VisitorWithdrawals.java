package io.meshpay.site.accounts.withdrawal;

import static io.meshpay.gateway.ledger.ActionKind.REDIRECT_PAYOUT;

import io.meshpay.gateway.bank.BankRecipient;
import io.meshpay.gateway.bank.PayoutRedirects;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.GatewaySite.LedgerCheck;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.SiteDomain;
import io.meshpay.site.contract.WithdrawalRequest.NewAccount;
import io.meshpay.site.contract.WithdrawalRequest.Progress;
import io.meshpay.site.contract.WithdrawalRequest.Progresses;
import io.meshpay.site.contract.WithdrawalRequest.Stage;
import io.meshpay.site.contract.WithdrawalRequest.WalletRedirect;
import io.meshpay.site.contract.WithdrawalRequest.WalletWithdrawals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells visitors what has become of their withdrawals, and records their {@link PayoutRedirects}.
 *
 * <p>A redirect and a bank order are one transaction each, and no order has a returned withdrawal.
 * An order therefore either pays the new account, or leaves the withdrawal to the next one.
 *
 * @param gateway decrypts the new account
 */
public record VisitorWithdrawals(Custody site, SigningKey gateway, LedgerCheck ledgerCheck) {
  private static final String HOLDER = "holder";

  /** Stands for the failed transfer if a restore has lost the account itself. */
  private static final String LOST_ACCOUNT = "lost";

  /** Serves the operations of wallets. */
  public void register(SiteOperations operations) {
    operations
        .serve(WalletWithdrawals.class, (_, request) -> read(request))
        .serve(WalletRedirect.class, (_, request) -> redirectForWallet(request));
  }

  private Progresses read(WalletWithdrawals request) throws SiteRefusal, LedgerException {
    Digest subject = WalletWithdrawals.subject(request.numbers());
    requireSigned(request.account(), SiteDomain.PAYOUT_QUERY, subject, request.signature());
    List<Progress> all = new ArrayList<>();
    for (long number : request.numbers()) {
      all.add(progress(request.account(), number));
    }
    return new Progresses(all);
  }

  private Request.Done redirectForWallet(WalletRedirect request)
      throws SiteRefusal, LedgerException, IOException {
    Digest subject = subject(request.to());
    requireSigned(request.account(), SiteDomain.PAYOUT_REDIRECT, subject, request.signature());
    return redirect(request.account(), request.to(), () -> {});
  }

  private void requireSigned(PublicKey account, SiteDomain domain, Digest subject, String signature)
      throws SiteRefusal {
    byte[] message = domain.message(site.committee().signingContext(), subject);
    if (!SignatureVerifiers.ready().isValid(account, Signature.fromHex(signature), message)) {
      throw SiteRefusal.ofProof("WRONG_PROOF", "the signature is not this wallet's; sign again");
    }
  }

  /** Describes a withdrawal to the owner of its account, whom the caller has authenticated. */
  public Progress progress(PublicKey account, long number) throws LedgerException {
    BookedWithdrawal booked = find(account, number);
    if (booked == null || !isLedgerTrusted()) {
      return new Progress(number, Stage.UNKNOWN, false, null);
    }
    PayoutRedirects redirects = new PayoutRedirects(site.ledger().ledger());
    String failed = booked.isPayable() ? redirects.failedAttempt(booked) : null;
    if (failed == null && hasLostAccount(booked, redirects)) {
      failed = LOST_ACCOUNT;
    }
    Stage stage =
        switch (booked.state()) {
          case PENDING, PAYABLE -> failed == null ? Stage.WAITING : Stage.RETURNED;
          case PAID -> Stage.PAID;
          case VOIDED -> Stage.VOIDED;
          case HELD, CONTRADICTED -> Stage.UNKNOWN;
        };
    return new Progress(number, stage, redirects.recipient(booked) != null, failed);
  }

  /** The mesh has only a hash of the account, and a card has no device that could send it again. */
  private boolean hasLostAccount(BookedWithdrawal booked, PayoutRedirects redirects)
      throws LedgerException {
    return booked.isPayable()
        && booked.withdrawal().lacksDetails()
        && site.state().restores() > 0
        && site.ledger().ledger().payouts().live(booked.id()) == null
        && redirects.recipient(booked) == null;
  }

  private boolean isLedgerTrusted() {
    try {
      ledgerCheck.requireVerified();
      return !site.state().isRestoreUnconfirmed();
    } catch (IOException _) {
      return false;
    }
  }

  /** Identifies a redirect. Its salt makes each try a request of its own. */
  public static Requests.Key keyOf(PublicKey account, NewAccount to) {
    return Requests.Key.of("redirect:" + account.toHex() + subject(to).toHex(), HOLDER);
  }

  /** Redirects a withdrawal, if the proof shows that the owner of its account asks. */
  public Request.Done redirect(PublicKey account, NewAccount to, Requests.ProofCheck proof)
      throws SiteRefusal, LedgerException, IOException {
    byte[] sealed = HexFormat.of().parseHex(to.sealed());
    PayoutDetails details = PayoutDetails.open(sealed, subject(to), to.commitment(), gateway);
    if (details == null) {
      throw new IllegalArgumentException(
          "sealed is not for this request and gateway; reload the page");
    }
    ledgerCheck.requireVerified();
    BookedWithdrawal booked = find(account, to.number());
    if (booked == null) {
      // This refusal is not stored, because anybody can make a key and sign with it.
      throw new SiteRefusal(
          "UNKNOWN_PAYOUT", "the ledger has no such withdrawal; ask the organiser");
    }
    Requests.Preparation<Request.Done> preparation =
        _ -> {
          proof.run();
          return () -> record(account, booked, to, details.text());
        };
    Requests requests = site.ledger().requests();
    return requests.prepareAndDecide(keyOf(account, to), Request.Done.class, preparation).reply();
  }

  private Request.Done record(
      PublicKey account, BookedWithdrawal booked, NewAccount to, String recipient)
      throws SiteRefusal, LedgerException {
    String key = REDIRECT_PAYOUT.key(Address.format(account), to.number(), to.failedAttempt());
    SiteAction earlier = site.actions().find(key);
    if (earlier != null && earlier.details().equals(recipient)) {
      return new Request.Done();
    }
    site.actions().refresh().requireRestoreConfirmed();
    requirePayable(site, recipient);
    if (!to.failedAttempt().equals(progress(account, to.number()).failedAttempt())) {
      throw new SiteRefusal(
          "NOT_RETURNED",
          "the account is unchanged, because this transfer is not waiting for one; look at the withdrawal again");
    }
    long units = booked.withdrawal().amount();
    site.actions().record(key, HOLDER, REDIRECT_PAYOUT, "", units, recipient);
    site.ledger().ledger().withdrawals().redirect(booked.id(), recipient);
    return new Request.Done();
  }

  /** Refuses a recipient whom no bank file of the site can pay. */
  public static void requirePayable(Custody site, String recipient) throws SiteRefusal {
    if (site.bankAccount().iban().isEmpty()) {
      throw new SiteRefusal("NO_BANK_ACCOUNT", "the organiser cannot pay by bank transfer");
    }
    try {
      if (recipient.getBytes(StandardCharsets.UTF_8).length
          > WithdrawalOrder.EXTERNAL_RECIPIENT_BYTES_MAX) {
        throw new IllegalArgumentException("it is too long");
      }
      if (BankRecipient.payable(recipient, site.token().symbol()).name().isEmpty()) {
        throw new IllegalArgumentException("the name is missing");
      }
    } catch (IllegalArgumentException e) {
      throw new SiteRefusal(
          "BAD_RECIPIENT", "no bank file can pay this: " + FailureText.describe(e));
    }
  }

  private @Nullable BookedWithdrawal find(PublicKey account, long number) throws LedgerException {
    return site.ledger().ledger().withdrawals().find(Address.format(account), number);
  }

  private static Digest subject(NewAccount to) {
    return NewAccount.subject(to.number(), to.failedAttempt(), to.commitment());
  }
}
