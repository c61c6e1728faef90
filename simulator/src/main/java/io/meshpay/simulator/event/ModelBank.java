package io.meshpay.simulator.event;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.list.ShortHash;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.Claim.Fate;
import io.meshpay.simulator.event.Claim.Transfer;
import io.meshpay.simulator.event.ModelAccount.Statement;
import io.meshpay.simulator.event.ModelEntry.Meaning;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * The organiser's bank. It executes, rejects and returns the transfers of pain.001 files, and knows
 * what each entry of its statements really is. A transfer's fate is decided at once, but the
 * treasurer learns of it only from a statement or a notice.
 */
final class ModelBank {

  private static final BigInteger CHECK_MODULUS = BigInteger.valueOf(97);

  /** By the bank's reference. The parts of a total stand for it, each with its number. */
  final Map<String, ModelEntry> entries = new LinkedHashMap<>();

  /** The failed transfers about which the bank has written to the treasurer. */
  final List<Transfer> notices = new ArrayList<>();

  final ModelAccount main;

  /** The organiser's other account, which may be that of a stall. */
  final ModelAccount second;

  private final EventWorld world;
  private final SplittableRandom random;
  private final SplittableRandom totals;
  private final List<Statement> statements = new ArrayList<>();
  private final Set<String> orders = new HashSet<>();
  private final Set<String> closedIbans = new HashSet<>();
  private final String providerIban;
  private int ibans;

  /** The bank's calendar runs ahead, because transfers take days and a run often takes seconds. */
  private int daysAhead;

  ModelBank(EventWorld world) {
    this.world = world;
    random = world.random("bank");
    totals = world.random("bank totals");
    providerIban = newIban();
    main = new ModelAccount(newIban(), random.nextInt(3) * 123_45L);
    second = new ModelAccount(newIban(), random.nextInt(3) * 123_45L);
  }

  /** Returns a German IBAN with valid check digits (ISO 13616). */
  String newIban() {
    String account = "37040044" + (1_000_000_000 + ++ibans);
    int check = 98 - new BigInteger(account + "131400").mod(CHECK_MODULUS).intValue();
    return (check < 10 ? "DE0" : "DE") + check + account;
  }

  boolean isClosed(String iban) {
    return closedIbans.contains(iban);
  }

  /** Executes a file, and returns its transfers. */
  List<Transfer> execute(String file) {
    String order = between(file, "<MsgId>", 0);
    if (!orders.add(order)) {
      throw Invariant.NO_OVERPAYMENT.violation("two bank files have the id " + order);
    }
    List<Transfer> transfers = new ArrayList<>();
    for (int at = file.indexOf("<CdtTrfTxInf>");
        at >= 0;
        at = file.indexOf("<CdtTrfTxInf>", at + 1)) {
      String id = between(file, "<EndToEndId>", at);
      long units = EventWorld.EURO.parseAmount(between(file, "<InstdAmt Ccy=\"EUR\">", at));
      String iban = between(file, "<IBAN>", at);
      Order withdrawal = withdrawalOf(id);
      Party payee = world.ownerOf(withdrawal.payer());
      Claim claim = world.claim(withdrawal);
      if (!iban.equals(Objects.requireNonNullElse(claim.newIban, payee.iban))) {
        throw Invariant.RIGHT_PAYEE.violation(id + " pays the replaced IBAN " + iban);
      }
      if (!payee.isStall && claim.needsAccount()) {
        throw Invariant.RIGHT_PAYEE.violation(id + " pays the failed IBAN " + iban + " again");
      }
      Fate fate = world.strikes(Fault.BANK_FAILURE, 4, random) ? Fate.REJECTED : fateAt(iban);
      transfers.add(pay(payee, claim, new Transfer(id, units, fate), iban));
    }
    return transfers;
  }

  /** An EndToEndId ends with a hash of what the payer has signed. */
  private Order withdrawalOf(String endToEndId) {
    String hash = endToEndId.substring(endToEndId.lastIndexOf('-') + 1);
    for (Order each : world.mesh.orders()) {
      if (each instanceof WithdrawalOrder order) {
        String signed =
            String.join(
                "\n",
                Address.format(order.payer()),
                Long.toString(order.sequenceNumber()),
                EventWorld.EURO.symbol(),
                Long.toString(order.amount()),
                order.externalRecipient());
        if (ShortHash.of(signed, hash.length()).equalsIgnoreCase(hash)) {
          return order;
        }
      }
    }
    throw Invariant.NO_OVERPAYMENT.violation(endToEndId + " pays no withdrawal");
  }

  /** Makes a transfer without a reference, to an account that the payee has named in person. */
  Transfer payByHand(Party payee, Claim claim, long units) {
    String iban = newIban();
    return pay(payee, claim, new Transfer("", units, fateAt(iban)), iban);
  }

  private Fate fateAt(String iban) {
    if (!iban.equals(second.iban) && world.strikes(Fault.CLOSED_ACCOUNTS, 5, random)) {
      closedIbans.add(iban);
    }
    if (world.strikes(Fault.LATE_REJECTIONS, 5, random)) {
      return Fate.REJECTED_LATE;
    }
    return isClosed(iban) || world.strikes(Fault.BANK_FAILURE, 3, random)
        ? Fate.RETURNED
        : Fate.EXECUTED;
  }

  private Transfer pay(Party payee, Claim claim, Transfer transfer, String iban) {
    world.log("bank", "has %s the transfer [%s] to %s", transfer.fate, transfer.id, payee.name);
    if (payee.isSuspended) {
      throw Invariant.RIGHT_PAYEE.violation(payee.name + " is paid while its payee is unconfirmed");
    }
    claim.add(transfer);
    long units = transfer.units;
    switch (transfer.fate) {
      case REJECTED -> {}
      case REJECTED_LATE -> notices.add(transfer);
      case EXECUTED -> {
        move(payee, transfer, iban, units);
        if (world.strikes(Fault.UNRELATED_ENTRIES, 3, random)) {
          sendBack(transfer, iban, random.nextBoolean() ? units : 1 + random.nextLong(units));
        }
      }
      case RETURNED -> {
        move(payee, transfer, iban, units);
        move(payee, transfer, iban, -units);
        if (world.strikes(Fault.LATE_REJECTIONS, 3, random)) {
          notices.add(transfer);
        }
      }
    }
    return transfer;
  }

  /** Books a transfer's debit, or its return if the amount is negative. */
  private void move(Party payee, Transfer transfer, String iban, long units) {
    payee.receiveTransfer(units);
    boolean isReturn = units < 0;
    long chargeUnits = charge(Posting.BANK_CHARGES, isReturn ? 2 : 8, Math.abs(units));
    ModelEntry entry =
        new ModelEntry(isReturn ? Meaning.FAILED_PAYOUT : Meaning.PAYOUT, -units - chargeUnits);
    entry.transfer = transfer;
    entry.chargeUnits = chargeUnits;
    entry.partyIban = iban;
    entry.endToEndId = world.strikes(Fault.LOST_REFERENCES, 3, random) ? "" : transfer.id;
    entry.hasReturnReason = isReturn && !world.strikes(Fault.LOST_REFERENCES, 3, random);
    entry.isCertain =
        chargeUnits == 0 && !entry.endToEndId.isEmpty() && entry.hasReturnReason == isReturn;
    book(main, entry);
    if (iban.equals(second.iban)) {
      ModelEntry otherSide = unrelated(units, main.iban);
      otherSide.endToEndId = transfer.id;
      otherSide.hasReturnReason = isReturn;
      book(second, otherSide);
    }
    long separateUnits = charge(Posting.BANK_CHARGES, 8, Math.abs(units));
    if (separateUnits > 0) {
      ModelEntry separate = new ModelEntry(Meaning.CHARGE, -separateUnits);
      separate.endToEndId = random.nextBoolean() ? transfer.id : "";
      book(main, separate);
    }
  }

  /** Counts a charge on one in so many amounts, and returns it. It is less than the amount. */
  private long charge(String account, int oneIn, long units) {
    long chargeUnits =
        world.strikes(Fault.BANK_CHARGES, oneIn, random) ? Math.min(3_00, units / 2) : 0;
    world.count.add(account, chargeUnits);
    return chargeUnits;
  }

  /** The payee pays the organiser for something else, and copies the payout's reference. */
  private void sendBack(Transfer transfer, String iban, long units) {
    ModelEntry entry = unrelated(units, iban);
    entry.endToEndId = SeededRandom.oneIn(4, random) ? "" : transfer.id;
    entry.text = transfer.id;
    book(main, entry);
  }

  private static ModelEntry unrelated(long units, String partyIban) {
    ModelEntry entry = new ModelEntry(Meaning.NOT_OURS, units);
    entry.partyIban = partyIban;
    return entry;
  }

  /** Books what the organiser does beside the event. The amounts are those of top-ups. */
  void doOtherBusiness() {
    long units = 10_00L * (2 + random.nextInt(4)) * (random.nextBoolean() ? 1 : -1);
    if (world.strikes(Fault.UNRELATED_ENTRIES, 4, random)) {
      book(main, unrelated(units, newIban()));
    }
    if (world.strikes(Fault.SECOND_ACCOUNT, 6, random)) {
      book(main, unrelated(units, second.iban));
      book(second, unrelated(-units, main.iban));
    }
  }

  /** Books a visitor's transfer, whose text should name the account to top up. */
  void receive(Party visitor, PublicKey account, long units) {
    world.log(visitor.name, "transfers %d to the bank", units);
    visitor.creditUnits += units;
    world.count.report("in/bank", units);
    ModelEntry entry = new ModelEntry(Meaning.TOP_UP, units);
    entry.address = account;
    entry.partyIban = visitor.iban;
    entry.isCertain = !world.strikes(Fault.LOST_REFERENCES, 2, random);
    entry.text = entry.isCertain ? Address.format(account) : "Festival";
    entry.endToEndId =
        world.strikes(Fault.LOST_REFERENCES, 2, random) ? "" : "payment-" + entries.size();
    book(main, entry);
  }

  /** Books money from the safe or the terminal's provider, or to them if it is negative. */
  void deposit(Channel source, long units) {
    boolean isCash = source == Channel.SAFE;
    long chargeUnits = isCash || units < 0 ? 0 : charge(Posting.TERMINAL_CHARGES, 1, units);
    world.count.add(source.account(), -units);
    ModelEntry entry =
        new ModelEntry(
            isCash ? Meaning.SAFE_DEPOSIT : Meaning.TERMINAL_DEPOSIT, units - chargeUnits);
    entry.chargeUnits = chargeUnits;
    entry.partyIban = isCash ? "" : providerIban;
    entry.isCertain = chargeUnits == 0;
    book(main, entry);
  }

  private void book(ModelAccount account, ModelEntry entry) {
    entry.reference = "entry-" + (entries.size() + 1);
    world.log("bank", "books %s [%s] on %s", entry, entry.endToEndId, account.iban);
    entry.iban = account.iban;
    entries.put(entry.reference, entry);
    world.count.add(Channel.BANK.account(), entry.meaning == Meaning.NOT_OURS ? 0 : entry.units);
    ModelEntry previous = account.unreported.isEmpty() ? null : account.unreported.getLast();
    boolean isMerged =
        previous != null
            && account.equals(main)
            && (previous.units > 0) == (entry.units > 0)
            && world.strikes(Fault.LOST_REFERENCES, 3, totals);
    account.unreported.add(isMerged ? merge(account.unreported.removeLast(), entry) : entry);
    if (world.strikes(Fault.LATE_STATEMENTS, 2, random)) {
      issueStatement(account);
    }
  }

  /** Returns one entry for several payments, which says nothing about them. */
  private ModelEntry merge(ModelEntry previous, ModelEntry next) {
    ModelEntry total = new ModelEntry(Meaning.SPLIT, previous.units + next.units);
    total.reference = previous.reference;
    total.iban = previous.iban;
    total.partyIban = newIban();
    total.parts.addAll(previous.parts.isEmpty() ? List.of(previous) : previous.parts);
    total.parts.add(next);
    for (ModelEntry each : total.parts) {
      entries.remove(each.reference);
      each.reference = total.reference + "/" + (total.parts.indexOf(each) + 1);
      each.whole = total;
      each.isCertain = false;
      entries.put(each.reference, each);
    }
    world.log("bank", "shows %s as one entry", total.parts);
    return total;
  }

  private void issueStatement(ModelAccount account) {
    if (!account.unreported.isEmpty()) {
      long day = TimeUnit.MILLISECONDS.toDays(world.trueMillis()) + daysAhead;
      statements.add(account.issueStatement(LocalDate.ofEpochDay(day)));
      daysAhead += random.nextInt(2);
    }
  }

  /** Returns the statements of all entries so far, oldest first. */
  List<Statement> download() {
    issueStatement(main);
    issueStatement(second);
    return List.copyOf(statements);
  }

  private static String between(String xml, String tag, int from) {
    int start = xml.indexOf(tag, from) + tag.length();
    return xml.substring(start, xml.indexOf('<', start));
  }
}
