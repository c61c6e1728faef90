package io.meshpay.site.accounts;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.CommitBarrier;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.LogCopy;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.SiteFiles;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.databind.JsonNode;

/**
 * A whole site on one thread, with its ledger in memory and a {@link FakeMesh}. A test takes
 * milliseconds, which mutation testing needs.
 *
 * <p>A card may pay 20.00 at once and 30.00 a day. Each of the two stalls may give back 10.00 a
 * day, and its id is also its till's login.
 */
public abstract class SiteFixture {
  protected static final CustodialKeys KEYS =
      CustodialKeys.parse("meshpay-site-secret:1:" + "5".repeat(64));
  protected static final CardCode CARD = CardCode.of(KEYS, "000000000001").withNonce("11111111");
  protected static final CardCode OTHER_CARD =
      CardCode.of(KEYS, "000000000002").withNonce("22222222");
  protected static final PublicKey WALLET = TestCommittee.key(20).publicKey();
  protected static final String BAR = "bar";
  protected static final String GRILL = "grill";
  protected static final String ORGANISER = "olga";
  protected static final String PIN = "1234";

  private static final List<String> MONEY_TABLES =
      List.of("journal", "credit", "withdrawal", "payout", "held_order", "desk_entry");

  protected final FakeMesh mesh = new FakeMesh(this::ledger);
  protected long nowMillis = TestCommittee.NOW_MICROS / 1000;

  // The plan of the next start.
  protected String organiserIban = "DE89370400440532013000";
  protected boolean hasTerminal;
  protected long balanceCapUnits;
  protected TillRequest.RefundTerms refundTerms = TillRequest.RefundTerms.NONE;

  /** The keys of the next start, which must have the secret of {@link #KEYS}. */
  protected CustodialKeys siteKeys = KEYS;

  /** Makes commits and reads fail after they have taken effect, as an unreachable log does. */
  protected boolean isLogDown;

  /** Runs when the site asks whether its ledger may have lost entries. */
  protected Executable onLedgerCheck = () -> {};

  protected boolean mayBeOldImage;

  protected Executable onCreditBooked = () -> {};

  private final MemoryLogCopy logCopy = new MemoryLogCopy(new EnumMap<>(LogCopy.Kind.class));
  @AutoClose private InMemoryLedger database = new InMemoryLedger(() -> nowMillis);
  private SiteAccounts.Assembly site;
  private long nanos;
  private long keys;

  private record MemoryLogCopy(Map<LogCopy.Kind, List<String>> lines) implements LogCopy {
    @Override
    public void read(LogCopy.Kind kind, Consumer<String> reader) {
      List.copyOf(lines.getOrDefault(kind, List.of())).forEach(reader);
    }

    @Override
    public void append(LogCopy.Kind kind, List<String> added) {
      lines.computeIfAbsent(kind, _ -> new ArrayList<>()).addAll(added);
    }
  }

  private final class Faults implements CommitBarrier, GatewaySite.LedgerCheck {
    @Override
    public long newestChange(Connection connection) {
      return 1;
    }

    @Override
    public void await(long change) throws LedgerException {
      if (isLogDown) {
        throw new LedgerException("the log is down", new IOException());
      }
    }

    @Override
    public void requireCurrentMachine() throws SiteRefusal {
      if (mayBeOldImage) {
        throw new SiteRefusal("PAYOUTS_PAUSED", "not compared with the backups");
      }
    }

    @Override
    public void requireVerified() throws IOException {
      try {
        onLedgerCheck.execute();
      } catch (Throwable e) {
        throw new IOException(e);
      }
    }

    @Override
    public void requireNotBehind() throws IOException {
      requireVerified();
    }
  }

  /** Starts the gateway, or starts it again. */
  @BeforeEach
  protected final void start() throws Exception {
    Waiting waiting = (outcome, _) -> nanos += outcome.isDone() ? 0 : TimeUnit.SECONDS.toNanos(1);
    Faults faults = new Faults();
    site =
        SiteAccounts.assemble(
            new SiteFiles(plan(), siteKeys, Path.of("site.secret"), null, logCopy),
            new SiteAccounts.Environment(
                SiteLedger.of(
                    database.open(this::assertConnectionFree, () -> {}).behind(faults),
                    () -> nowMillis,
                    () -> nanos,
                    waiting),
                settings ->
                    new ClientCalls(
                        mesh, settings, () -> 0, waiting, ClientCalls.ProgressDisplay.NONE),
                Runnable::run,
                FakeMesh.GATEWAY,
                FakeMesh.GATEWAY,
                InMemoryLedger.marker(() -> new UUID(0, ++keys)),
                faults,
                () -> assertDoesNotThrow(onCreditBooked)));
  }

  /** A ledger file has one connection, so a transaction that asks for another waits for itself. */
  private void assertConnectionFree() {
    assertFalse(site != null && ledger().transactions().isInTransaction(), "a second connection");
  }

  private SitePlan plan() {
    return new SitePlan(
        "Festival",
        "USD",
        ZoneOffset.UTC,
        LocalTime.of(5, 0),
        "Organiser",
        organiserIban,
        KEYS.fingerprint(),
        List.of(stall(BAR), stall(GRILL)),
        new CardLimits(20_00, 30_00),
        balanceCapUnits,
        DebtorDetails.NONE,
        hasTerminal,
        /* feeOnTips= */ true,
        refundTerms);
  }

  private SitePlan.PlannedStall stall(String id) {
    return new SitePlan.PlannedStall(
        id,
        new StallSettings(id, 0, "", "", 10_00),
        List.of(),
        List.of(new SitePlan.PlannedTerminal("Till", CustodialKeys.loginHash(id), PIN)));
  }

  /** Starts the gateway with an empty ledger. The mesh and the copy of the action log remain. */
  protected final void loseLedger() throws Exception {
    database.close();
    database = new InMemoryLedger(() -> nowMillis);
    start();
  }

  protected final byte[] backUp() {
    return database.backup();
  }

  /** Restores a backup on another machine, which lacks the log's copy, and confirms that. */
  protected final void restore(byte[] backup) throws Exception {
    logCopy.lines().clear();
    database.restore(backup);
    start();
    custody().actions().suspectRollback();
    call(ORGANISER, new StallRequest.ConfirmRestore(null));
  }

  /** Drops the lines that contain a text from the copy of the log, as a failed checksum does. */
  protected final void damageLogCopy(String text) {
    logCopy.lines().values().forEach(lines -> lines.removeIf(each -> each.contains(text)));
  }

  /** Starts the gateway at the format level of version 1.1.0. */
  protected final void startUnfinalized() throws Exception {
    ledger()
        .transactions()
        .update("DELETE FROM flyway_schema_history WHERE CAST(version AS INTEGER) > 20");
    start();
  }

  /** Pays the booked credits, as the gateway's worker does. */
  protected final void payCredits() throws LedgerException {
    for (OwedCredit each : ledger().owed("g", 100)) {
      var _ = ledger().assign(each.id(), "g", each.id());
      mesh.add(FakeMesh.GATEWAY.publicKey(), -each.credit().amount());
      mesh.add(Address.parse(each.credit().account()), each.credit().amount());
      ledger().paid(each.id(), "r");
    }
  }

  protected final Custody custody() {
    return site.custody();
  }

  protected final PrimaryLedger ledger() {
    return custody().ledger().ledger();
  }

  protected final void indexSales() throws Exception {
    site.sales().runRound();
  }

  /** Returns a new idempotency key. */
  protected final String key() {
    return "%032x".formatted(++keys);
  }

  protected final String terminalOf(String stall) throws SiteRefusal {
    return custody().till(stall).terminal().id();
  }

  protected final long accountBalance(String journalAccount) throws LedgerException {
    return ledger().journal().balances("USD").getOrDefault(journalAccount, 0L);
  }

  /** Books a withdrawal as payable, without the mesh. */
  protected final BookedWithdrawal bookWithdrawal(
      PublicKey account, long number, String token, long units, String recipient)
      throws LedgerException {
    WithdrawalRepository withdrawals = ledger().withdrawals();
    long id =
        withdrawals
            .recordOutcome(
                new WithdrawalRecord(
                    Address.format(account), number, token, units, recipient, false, "g", "c", "r"))
            .id();
    withdrawals.markAcknowledged(id);
    return requireNonNull(withdrawals.find(id));
  }

  protected final JsonNode post(String caller, String path, String body) throws Exception {
    return requireNonNull(site.operations().at(path)).call(caller, body);
  }

  @SuppressWarnings("unchecked") // Operation reads R from the request's declaration.
  protected final <R> R call(String caller, Request<R> request) throws Exception {
    Operation operation = new Operation(request.getClass());
    JsonNode reply = post(caller, operation.path(), SiteJson.write(request));
    return (R) SiteJson.read(reply.toString(), operation.reply());
  }

  /**
   * Asserts that a request is refused without signing or booking anything, and returns the message.
   */
  protected final String assertRefused(String code, String caller, Request<?> request)
      throws Exception {
    SiteRefusal refusal = assertFails(SiteRefusal.class, () -> call(caller, request));
    assertEquals(code, refusal.code(), refusal.getMessage());
    return String.valueOf(refusal.getMessage());
  }

  /** Asserts that an action throws without signing or booking anything. */
  protected final <E extends Exception> E assertFails(Class<E> type, Executable action)
      throws Exception {
    List<Object> before = money();
    E failure = assertThrows(type, action);
    assertEquals(before, money());
    return failure;
  }

  private List<Object> money() throws LedgerException {
    List<Object> state = new ArrayList<>(mesh.orders());
    for (String table : MONEY_TABLES) {
      state.add(database.open().transactions().query("SELECT * FROM " + table, SiteFixture::text));
    }
    return state;
  }

  private static String text(ResultSet row) throws SQLException {
    Object[] values = new Object[row.getMetaData().getColumnCount()];
    for (int i = 0; i < values.length; i++) {
      values[i] = row.getObject(i + 1);
    }
    return Arrays.deepToString(values);
  }
}
