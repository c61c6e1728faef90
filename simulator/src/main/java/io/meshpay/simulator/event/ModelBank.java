package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * The organiser's bank. It executes, rejects and returns the transfers of pain.001 files, and puts
 * each booking into a camt.053 statement of its own.
 */
final class ModelBank {
  private static final BigInteger CHECK_MODULUS = BigInteger.valueOf(97);

  /** The statements that the treasurer has not imported yet. */
  final List<byte[]> unread = new ArrayList<>();

  final List<byte[]> statements = new ArrayList<>();
  private final EventWorld world;
  private final SplittableRandom random;
  private final Set<String> orders = new HashSet<>();
  private int ibans;

  ModelBank(EventWorld world) {
    this.world = world;
    random = world.random("bank");
  }

  /** Returns a German IBAN with valid check digits (ISO 13616). */
  String newIban() {
    String account = "37040044" + (1_000_000_000 + ++ibans);
    int check = 98 - new BigInteger(account + "131400").mod(CHECK_MODULUS).intValue();
    return (check < 10 ? "DE0" : "DE") + check + account;
  }

  /** Executes a file, and returns the EndToEndIds of the transfers that it rejects. */
  List<String> execute(String file) {
    String order = between(file, "<MsgId>", 0);
    if (!orders.add(order)) {
      throw Invariant.NO_OVERPAYMENT.violation("two bank files have the id " + order);
    }
    List<String> rejected = new ArrayList<>();
    for (int at = file.indexOf("<CdtTrfTxInf>");
        at >= 0;
        at = file.indexOf("<CdtTrfTxInf>", at + 1)) {
      String id = between(file, "<EndToEndId>", at);
      long units = EventWorld.EURO.parseAmount(between(file, "<InstdAmt Ccy=\"EUR\">", at));
      String iban = between(file, "<IBAN>", at);
      Party payee =
          world.parties().stream()
              .filter(each -> each.iban.equals(iban))
              .findAny()
              .orElseThrow(
                  () ->
                      Invariant.NO_OVERPAYMENT.violation(
                          order + " pays the replaced IBAN " + iban));
      if (world.strikes(Fault.BANK_FAILURE, 4, random)) {
        world.log("bank", "rejects a transfer to %s", payee.name);
        rejected.add(id);
      } else {
        transfer(payee, units, id);
      }
    }
    return rejected;
  }

  private void transfer(Party payee, long units, String endToEndId) {
    String details = "<Refs><EndToEndId>" + endToEndId + "</EndToEndId></Refs>";
    payee.receiveTransfer(units);
    book("DBIT", units, details);
    if (world.strikes(Fault.BANK_FAILURE, 3, random)) {
      world.log("bank", "returns that transfer");
      payee.receiveTransfer(-units);
      book("CRDT", units, details + "<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>");
    }
  }

  /** Books a visitor's transfer, whose text names the account to top up. */
  void receive(Party visitor, PublicKey account, long units) {
    world.log(visitor.name, "transfers %d to the bank", units);
    visitor.creditUnits += units;
    world.count.add(Channel.BANK.account(), units);
    world.count.report("in/bank", units);
    // Without the payer's reference, the treasurer is asked whether two equal transfers are one.
    book(
        "CRDT",
        units,
        "<Refs><EndToEndId>payment-"
            + statements.size()
            + "</EndToEndId></Refs><RmtInf><Ustrd>"
            + Address.format(account)
            + "</Ustrd></RmtInf>");
  }

  private void book(String direction, long units, String details) {
    String statement =
        "<Document><BkToCstmrStmt><Stmt><Ntry><Amt Ccy=\"EUR\">"
            + EventWorld.EURO.format(units)
            + "</Amt><CdtDbtInd>"
            + direction
            + "</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>"
            + LocalDate.ofEpochDay(TimeUnit.MILLISECONDS.toDays(world.trueMillis()))
            + "</Dt></BookgDt><AcctSvcrRef>entry-"
            + (statements.size() + 1)
            + "</AcctSvcrRef><NtryDtls><TxDtls>"
            + details
            + "</TxDtls></NtryDtls></Ntry></Stmt></BkToCstmrStmt></Document>";
    statements.add(statement.getBytes(StandardCharsets.UTF_8));
    unread.add(statements.getLast());
  }

  private static String between(String xml, String tag, int from) {
    int start = xml.indexOf(tag, from) + tag.length();
    return xml.substring(start, xml.indexOf('<', start));
  }
}
