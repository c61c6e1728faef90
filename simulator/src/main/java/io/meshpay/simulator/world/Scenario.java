package io.meshpay.simulator.world;

import io.meshpay.node.config.TomlTable;
import io.meshpay.node.run.OperatorException;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SignatureMode;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The configuration shared by a set of simulation runs: sizes, possible faults and signature
 * scheme.
 *
 * @param payments the number of payments per wallet
 * @param troubles the possible faults. Each run injects about half of them; if there is only one,
 *     every run injects it
 */
public record Scenario(
    int authorities,
    int wallets,
    int payments,
    Set<Fault> troubles,
    SignatureMode signatures,
    Kind kind) {
  /** What a run simulates. */
  public enum Kind {
    /** A committee of single machines, in which a change is a fault like any other. */
    COMMITTEE,
    /** A committee that changes in every run. */
    EPOCHS,
    /** A committee with phones that pay without a connection, and tills that submit for them. */
    OFFLINE,
    /** A committee with a sender of batches in every run. */
    BATCHES,
    /** One authority with shards and replicas. */
    CLUSTER,
    /** A site with its desk, stalls and bank. */
    EVENT;

    /** Returns the faults that such a run can inject. */
    Set<Fault> faults() {
      if (this == EVENT) {
        return EnumSet.of(
            Fault.LOSS,
            Fault.REPETITION,
            Fault.DELAY,
            Fault.PARTITION,
            Fault.CLOCK,
            Fault.GATEWAY_KILL,
            Fault.LEDGER_RESTORE,
            Fault.MISTAKES,
            Fault.BANK_FAILURE,
            Fault.LATE_STATEMENTS,
            Fault.BANK_CHARGES,
            Fault.LOST_REFERENCES,
            Fault.LATE_REJECTIONS,
            Fault.CLOSED_ACCOUNTS,
            Fault.SECOND_ACCOUNT,
            Fault.UNRELATED_ENTRIES,
            Fault.DESK_LOSS,
            Fault.LOG_OUTAGE);
      }
      if (this != CLUSTER) {
        Set<Fault> faults =
            EnumSet.range(Fault.LOSS, this == OFFLINE ? Fault.TWO_DEVICES : Fault.OLDER_MEMBER);
        if (this == OFFLINE || this == BATCHES) {
          faults.remove(Fault.FULL_ACCOUNT_MAP); // It needs a genesis of its own.
        }
        return faults;
      }
      Set<Fault> faults = EnumSet.range(Fault.FAILOVER, Fault.REPLICA_COPY);
      Collections.addAll(
          faults,
          Fault.LOSS,
          Fault.REPETITION,
          Fault.DELAY,
          Fault.POWER_CUT,
          Fault.KILL,
          Fault.RESTART,
          Fault.LIFECYCLE_CRASH,
          Fault.OLD_COPY,
          Fault.DISK_FAILURE,
          Fault.CORRUPT_COMMIT,
          Fault.EQUIVOCATING_GATEWAY,
          Fault.PRUNED_SEGMENTS,
          Fault.FULL_ACCOUNT_MAP,
          Fault.COMMITTEE_CHANGE);
      return faults;
    }
  }

  static final int AUTHORITIES_MAX = 40;
  static final int WALLETS_MAX = 1000;
  static final int PAYMENTS_MAX = 1000;

  private static final Scenario CALM =
      new Scenario(4, 3, 2, EnumSet.noneOf(Fault.class), SignatureMode.QUICK);

  /** The scenario that enables all faults. */
  public static final Scenario ALL = CALM.with(Kind.COMMITTEE.faults());

  /** The scenario that enables all faults, and changes the committee in every run. */
  public static final Scenario EPOCHS =
      new Scenario(
          ALL.authorities, ALL.wallets, ALL.payments, ALL.troubles, ALL.signatures, Kind.EPOCHS);

  /** The scenario of one authority that runs as a cluster, with all of its faults. */
  public static final Scenario CLUSTER =
      new Scenario(4, 4, 2, Kind.CLUSTER.faults(), SignatureMode.QUICK, Kind.CLUSTER);

  /** The scenario of an event, with all of its faults. */
  public static final Scenario EVENT =
      new Scenario(4, 3, 2, Kind.EVENT.faults(), SignatureMode.QUICK, Kind.EVENT);

  /** The scenario of offline payers, with the faults that can meet their orders. */
  public static final Scenario OFFLINE =
      new Scenario(
          4,
          1,
          2,
          troubles(
              "loss, repetition, delay, partition, power-cut, kill, wallet-kill, faulty-authorities,"
                  + " transient-errors, pruned-segments, isolated-authorities, committee-change,"
                  + " coordinator-kill, disk-loss"),
          SignatureMode.QUICK,
          Kind.OFFLINE);

  /** The scenario of batches, with the faults that can meet them. */
  public static final Scenario BATCHES =
      new Scenario(
          4,
          1,
          1,
          troubles(
              "loss, repetition, delay, partition, power-cut, kill, disk-failure, slow-disk,"
                  + " full-disk, wallet-kill, wallet-disk, faulty-authorities, transient-errors,"
                  + " pruned-segments, committee-change, lying-sender, older-member"),
          SignatureMode.QUICK,
          Kind.BATCHES);

  private static final Map<String, Scenario> NAMED =
      new TreeMap<>(
          Map.of(
              "all",
              ALL,
              "calm",
              CALM,
              "cluster",
              CLUSTER,
              "epochs",
              EPOCHS,
              "network",
              CALM.with(EnumSet.of(Fault.LOSS, Fault.REPETITION, Fault.DELAY, Fault.PARTITION)),
              "crashes",
              CALM.with(
                  EnumSet.of(
                      Fault.POWER_CUT,
                      Fault.KILL,
                      Fault.RESTART,
                      Fault.LIFECYCLE_CRASH,
                      Fault.OLD_COPY,
                      Fault.WALLET_KILL,
                      Fault.GATEWAY_KILL)),
              "disks",
              CALM.with(
                  EnumSet.of(
                      Fault.DISK_FAILURE,
                      Fault.CORRUPT_COMMIT,
                      Fault.SLOW_DISK,
                      Fault.FULL_DISK,
                      Fault.POWER_CUT,
                      Fault.WALLET_DISK)),
              "gateways",
              CALM.with(
                  EnumSet.of(
                      Fault.REPEATED_CREDITS,
                      Fault.SEPARATE_LEDGERS,
                      Fault.LEDGER_RESTORE,
                      Fault.EQUIVOCATING_GATEWAY,
                      Fault.GATEWAY_KILL,
                      Fault.TRANSIENT_ERRORS,
                      Fault.LOSS)),
              "overload",
              CALM.with(
                  EnumSet.of(
                      Fault.MEMBER_FLOOD,
                      Fault.CLIENT_FLOOD,
                      Fault.FULL_ACCOUNT_MAP,
                      Fault.TRANSIENT_ERRORS)),
              "attacks",
              CALM.with(EnumSet.of(Fault.FAULTY_AUTHORITIES, Fault.THIEF, Fault.LOSS))));

  static {
    NAMED.put("batches", BATCHES);
    NAMED.put("event", EVENT);
    NAMED.put("offline", OFFLINE); // Map.of takes at most ten entries.
  }

  public Scenario {
    troubles = troubles.isEmpty() ? EnumSet.noneOf(Fault.class) : EnumSet.copyOf(troubles);
    requireIn("authorities", authorities, 1, AUTHORITIES_MAX);
    requireIn("wallets", wallets, 1, WALLETS_MAX);
    requireIn("payments", payments, 0, PAYMENTS_MAX);
    Set<Fault> possible = kind.faults();
    for (Fault fault : troubles) {
      if (!possible.contains(fault)) {
        throw new IllegalArgumentException(
            "the fault "
                + fault.option()
                + (kind != Kind.COMMITTEE && kind != Kind.EPOCHS
                    ? " does not apply to "
                        + switch (kind) {
                          case CLUSTER -> "a cluster";
                          case EVENT -> "an event";
                          case BATCHES -> "batches";
                          default -> "offline payers";
                        }
                        + "; expected one of "
                        + possible.stream().map(Fault::option).collect(Collectors.joining(", "))
                    : " requires --scenario "
                        + (Kind.CLUSTER.faults().contains(fault) ? "cluster" : "event")));
      }
    }
  }

  /** Creates a scenario in which a change of the committee is a fault like any other. */
  public Scenario(
      int authorities, int wallets, int payments, Set<Fault> troubles, SignatureMode signatures) {
    this(authorities, wallets, payments, troubles, signatures, Kind.COMMITTEE);
  }

  private static void requireIn(String name, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be in " + min + ".." + max + ", but is " + value);
    }
  }

  /** Returns the names of the built-in scenarios. */
  public static Set<String> names() {
    return NAMED.keySet();
  }

  /** Returns a built-in scenario. */
  public static Scenario named(String name) {
    Scenario named = NAMED.get(name);
    if (named == null) {
      throw new IllegalArgumentException(
          "unknown scenario " + name + "; expected one of " + String.join(", ", names()));
    }
    return named;
  }

  /**
   * Parses a scenario file. Omitted settings default to those of {@code all}.
   *
   * @param source the file name for error messages
   */
  public static Scenario parse(String toml, String source) throws OperatorException {
    TomlTable table = TomlTable.parse(toml, source);
    int authorities = number(table, "authorities", 1, AUTHORITIES_MAX, ALL.authorities);
    int wallets = number(table, "wallets", 1, WALLETS_MAX, ALL.wallets);
    int payments = number(table, "payments", 0, PAYMENTS_MAX, ALL.payments);
    String troubles = table.optionalText("troubles", "a list such as \"loss, kill\"", "[a-z_, -]*");
    boolean isReal = table.flag("real_signatures", false);
    table.rejectUnknownKeys();
    return new Scenario(
        authorities,
        wallets,
        payments,
        troubles == null ? ALL.troubles : troubles(troubles),
        isReal ? SignatureMode.REAL : SignatureMode.QUICK);
  }

  private static int number(TomlTable table, String name, int min, int max, int defaultValue)
      throws OperatorException {
    return Math.toIntExact(table.number(name, min, max, (long) defaultValue));
  }

  /** Parses a comma-separated list of fault names. */
  public static Set<Fault> troubles(String names) {
    List<String> all = Arrays.stream(names.split(",")).map(String::strip).toList();
    return all.stream()
        .filter(name -> !name.isEmpty() && !name.equals("none"))
        .map(Fault::named)
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(Fault.class)));
  }

  /** Selects the faults for one run, each with its own random stream. */
  public Map<Fault, SplittableRandom> faults(SeededRandom seededRandom) {
    Map<Fault, SplittableRandom> faults = new EnumMap<>(Fault.class);
    for (Fault fault : troubles) {
      SplittableRandom random = seededRandom.streamFor(fault.name());
      if (SeededRandom.oneIn(fault.rarity(), random) || troubles.size() == 1) {
        faults.put(fault, random);
      }
    }
    if (kind == Kind.EPOCHS) {
      faults.put(Fault.COMMITTEE_CHANGE, seededRandom.streamFor("changes"));
    } else if (kind == Kind.BATCHES) {
      faults.put(Fault.BATCH_SENDER, seededRandom.streamFor("batches"));
    }
    if (faults.containsKey(Fault.FULL_ACCOUNT_MAP)) {
      faults.remove(Fault.BATCH_SENDER); // Each needs a genesis of its own.
    }
    return faults;
  }

  public Scenario with(Set<Fault> others) {
    return new Scenario(authorities, wallets, payments, others, signatures, kind);
  }

  public Scenario with(int otherAuthorities, int otherWallets, int otherPayments) {
    return new Scenario(otherAuthorities, otherWallets, otherPayments, troubles, signatures, kind);
  }

  public Scenario with(SignatureMode other) {
    return new Scenario(authorities, wallets, payments, troubles, other, kind);
  }

  /** Returns the command-line options that select this scenario. */
  public String options() {
    String name = kind.name().toLowerCase(Locale.ROOT);
    String names = troubles.stream().map(Fault::option).collect(Collectors.joining(","));
    return String.format(
        Locale.ROOT,
        "%s--authorities %d --wallets %d --payments %d%s%s",
        kind == Kind.COMMITTEE ? "" : "--scenario " + name + " ",
        authorities,
        wallets,
        payments,
        troubles.equals(kind == Kind.COMMITTEE ? ALL.troubles : named(name).troubles)
            ? ""
            : " --faults " + (names.isEmpty() ? "none" : names),
        signatures == SignatureMode.REAL ? " --real-signatures" : "");
  }
}
