package io.meshpay.gateway.list;

import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.list.ListDifference.Item;
import io.meshpay.gateway.list.ListDifference.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects lines of a credit list that were already credited, by comparing the list with the credits
 * of earlier lists.
 *
 * <p>A credit's idempotency key is {@code BATCH: ID}, and both parts can change between imports.
 * The batch name changes when the file is renamed. A line without an id is numbered among the lines
 * of the same recipient, so its id changes when those lines move. A line therefore reuses the key
 * of an equal credit in the same batch. Everything else is only reported, because only the operator
 * knows whether it is new money: a {@link #difference} from this batch, and a {@link #resemblance}
 * to another.
 */
public final class DuplicateListDetector {
  private static final String SEPARATOR = ": ";
  private static final Pattern ORDINAL = Pattern.compile(" #[0-9]+$");

  /**
   * Another batch that has credited lines of this list.
   *
   * @param lines how many lines of this list equal a credit of any other batch
   */
  public record Resemblance(String batch, int lines) {}

  /** A recipient, by address, name or {@link NameTrace}, and an amount. */
  private record Contents(String recipient, String token, long amount) {}

  /** An earlier credit. */
  private record Entry(String batch, String id, boolean hasOwnId, Credit credit) {}

  private final String batch;
  private final List<CreditLine> lines;

  /** The earlier credits that equal a line, oldest first. */
  private final Map<Contents, List<Entry>> equal = new HashMap<>();

  /** The results of {@link #equalTo}, because thousands of lines may all be "Guest, 10". */
  private final Map<List<Contents>, List<Entry>> matches = new HashMap<>();

  private final Map<String, Entry> ownById = new LinkedHashMap<>();
  private final Map<String, Integer> batchSizes = new HashMap<>();

  /** Starts a comparison; {@link #add} then takes every earlier credit of a list. */
  public DuplicateListDetector(String batch, List<CreditLine> lines) {
    this.batch = batch;
    this.lines = lines;
    lines.forEach(line -> contents(line).forEach(each -> equal.put(each, new ArrayList<>())));
    lines.forEach(line -> traces(line).forEach(each -> equal.put(each, new ArrayList<>())));
  }

  /** Adds an earlier credit. A credit that belongs to no batch is ignored. */
  public void add(Credit credit) {
    String key = credit.requestId();
    boolean isOwn = key.startsWith(batch + SEPARATOR);
    int end = isOwn ? batch.length() : key.indexOf(SEPARATOR);
    if (end < 0) {
      return;
    }
    String id = key.substring(end + SEPARATOR.length());
    Entry entry =
        new Entry(key.substring(0, end), id, isOwnId(id, credit.name(), credit.account()), credit);
    batchSizes.merge(entry.batch(), 1, Integer::sum);
    if (isOwn) {
      ownById.put(entry.id(), entry);
    }
    for (Contents each : contents(credit)) {
      List<Entry> entries = equal.get(each);
      if (entries != null) {
        entries.add(entry);
      }
    }
  }

  /**
   * Adds the credits of this batch that a restore has found on the mesh. Call it after {@link
   * #add}. The mesh shows only a hash of each key, and lines without an id may have moved since
   * they were numbered, so each recipient's numbers are tried in turn, and so are the other
   * spellings of an id.
   */
  public void addRecovered(Map<UUID, Credit> byOrderId) {
    if (byOrderId.isEmpty()) {
      return;
    }
    lines.stream()
        .filter(line -> !hasOwnId(line))
        .collect(Collectors.groupingBy(DuplicateListDetector::recipient))
        .forEach((recipient, own) -> addRecovered(byOrderId, recipient, own));
    lines.forEach(line -> addIfRecovered(byOrderId, line.id(), line.name()));
    for (CreditLine line : lines) {
      if (hasOwnId(line) && !ownById.containsKey(line.id())) {
        RecipientIdentity.spellings(line.id())
            .forEach(id -> addIfRecovered(byOrderId, id, line.name()));
      }
    }
  }

  private void addRecovered(Map<UUID, Credit> byOrderId, String recipient, List<CreditLine> own) {
    // A credit that was booked but not paid leaves a gap in the numbers.
    for (int ordinal = 1, gaps = 0; gaps <= own.size(); ordinal++) {
      String id = numbered(recipient, ordinal);
      addIfRecovered(byOrderId, id, own.getFirst().name());
      if (!ownById.containsKey(id)) {
        gaps++;
      }
    }
  }

  private void addIfRecovered(Map<UUID, Credit> byOrderId, String id, String name) {
    String key = batch + SEPARATOR + id;
    Credit paid = byOrderId.get(CreditOrderId.of(key));
    if (paid != null && !ownById.containsKey(id)) {
      add(new Credit(key, paid.account(), paid.token(), paid.amount(), name));
    }
  }

  private static String recipient(CreditLine line) {
    return line.address().isEmpty() ? line.name() : line.address();
  }

  private static String numbered(String recipient, int ordinal) {
    return ordinal == 1 ? recipient : recipient + " #" + ordinal;
  }

  /**
   * The lines, each with the id under which this batch has credited it, or with an unused one.
   *
   * @throws IllegalArgumentException if the list's own ids have moved to other lines
   */
  public List<CreditLine> aligned() {
    Map<String, CreditLine> byId = new HashMap<>();
    lines.forEach(line -> byId.put(line.id(), line));
    Set<String> taken = new HashSet<>();
    Map<Integer, CreditLine> result = new TreeMap<>();
    for (int i = 0; i < lines.size(); i++) {
      CreditLine line = lines.get(i);
      Entry booked = ownById.get(line.id());
      if (booked != null && isSame(line, booked)) {
        taken.add(line.id());
        result.put(i, line);
      }
    }
    for (int i = 0; i < lines.size(); i++) {
      CreditLine moved = result.containsKey(i) ? null : moved(lines.get(i), taken, byId);
      if (moved != null) {
        result.put(i, moved);
      }
    }
    Map<String, List<Entry>> unlisted = new HashMap<>();
    for (Entry entry : ownById.values()) {
      if (entry.hasOwnId() && !taken.contains(entry.id()) && !byId.containsKey(entry.id())) {
        for (String key : RecipientIdentity.keys(entry.id())) {
          unlisted.computeIfAbsent(key, _ -> new ArrayList<>()).add(entry);
        }
      }
    }
    for (int i = 0; i < lines.size(); i++) {
      if (!result.containsKey(i)) {
        result.put(i, withFreeId(respelled(lines.get(i), unlisted, taken), taken));
      }
    }
    return List.copyOf(result.values());
  }

  /**
   * The line under the id of an equal credit that no other line has taken; null if there is none.
   */
  private @Nullable CreditLine moved(
      CreditLine line, Set<String> taken, Map<String, CreditLine> byId) {
    boolean hasOwnId = hasOwnId(line);
    for (Entry entry : equalTo(line)) {
      if (!entry.batch().equals(batch) || taken.contains(entry.id())) {
        continue;
      }
      CreditLine successor = byId.get(entry.id());
      if (!entry.hasOwnId() || !hasOwnId) {
        taken.add(entry.id());
        return withIdOf(entry, line);
      }
      if (successor != null) {
        throw new IllegalArgumentException(
            ("%s was credited under the id %s, but %s now has that id; nothing was"
                    + " credited in this run. Keep the ids of lines that were credited, or use a"
                    + " new --batch for new money")
                .formatted(line.location(), entry.id(), successor.location()));
      }
    }
    return null;
  }

  /**
   * Returns the line under the id that it had before a spreadsheet respelled it, so that it is a
   * repeat, or is reported if its amount has changed.
   *
   * @param unlisted the batch's credits whose ids no line has, by {@link RecipientIdentity#keys}
   */
  private CreditLine respelled(
      CreditLine line, Map<String, List<Entry>> unlisted, Set<String> taken) {
    if (!hasOwnId(line) || ownById.containsKey(line.id())) {
      return line;
    }
    for (String key : RecipientIdentity.keys(line.id())) {
      for (Entry entry : unlisted.getOrDefault(key, List.of())) {
        if (hasRecipient(line, entry) && taken.add(entry.id())) {
          return withIdOf(entry, line);
        }
      }
    }
    return line;
  }

  /** Returns the keys under which this batch has credited some of the {@link #aligned} lines. */
  public List<String> creditedKeys(List<CreditLine> aligned) {
    return aligned.stream()
        .map(CreditLine::id)
        .filter(ownById::containsKey)
        .map(id -> batch + SEPARATOR + id)
        .toList();
  }

  /**
   * Compares the {@link #aligned} lines with this batch. Its other credits are not missing from a
   * list that has only grown, or from another file, unless a new line looks like one of them.
   *
   * @param unexplained recovered credits that may belong to this batch
   */
  public ListDifference difference(
      List<CreditLine> aligned, boolean hasOnlyGrown, List<Credit> unexplained) {
    List<Item> items = new ArrayList<>();
    List<CreditLine> added = new ArrayList<>();
    Map<String, Entry> absent = new LinkedHashMap<>(ownById);
    List<Entry> lost = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      CreditLine line = lines.get(i);
      Entry booked = absent.remove(aligned.get(i).id());
      String label = label(line.name(), line.address(), line.id());
      if (booked == null) {
        added.add(line);
        items.add(new Item(Kind.NEW, label, line.amount()));
      } else if (isSame(line, booked)) {
        items.add(new Item(Kind.PAID, label, line.amount()));
      } else {
        lost.add(booked);
        items.add(new Item(Kind.CHANGED, label, line.amount()));
      }
    }
    Set<String> tokens = lines.stream().map(CreditLine::token).collect(Collectors.toSet());
    absent.values().removeIf(each -> !tokens.contains(each.credit().token()));
    lost.addAll(absent.values());
    boolean isAlike =
        (looksLike(added, lost) || isRetyped(added, lost))
            && !(added.size() == lines.size() && hasOnlyNewSerialIds());
    List<Credit> missing = new ArrayList<>(unexplained);
    if (isAlike || (added.size() < lines.size() && !hasOnlyGrown)) {
      absent.values().forEach(each -> missing.add(each.credit()));
    }
    for (Credit each : missing) {
      String id = each.requestId().replace(batch + SEPARATOR, "");
      String address = each.name().isEmpty() ? each.account() : "";
      items.add(new Item(Kind.MISSING, label(each.name(), address, id), each.amount()));
    }
    return new ListDifference(batch, items, isAlike || (!added.isEmpty() && !missing.isEmpty()));
  }

  /**
   * Whether a line has the id of one of these credits, or its recipient and amount, or the lines
   * begin with all their varied amounts.
   */
  private static boolean looksLike(List<CreditLine> added, List<Entry> lost) {
    Set<Contents> contents = new HashSet<>();
    Set<String> ids = new HashSet<>();
    for (CreditLine line : added) {
      contents.addAll(contents(line));
      contents.addAll(traces(line));
      ids.add(RecipientIdentity.of(line.id(), ""));
    }
    for (Entry each : lost) {
      if (ids.contains(RecipientIdentity.of(each.id(), ""))
          || !Collections.disjoint(contents, contents(each.credit()))) {
        return true;
      }
    }
    List<Long> amounts = lost.stream().map(each -> each.credit().amount()).toList();
    return Set.copyOf(amounts).size() > 1
        && amounts.equals(added.stream().limit(amounts.size()).map(CreditLine::amount).toList());
  }

  /**
   * Whether a line that has only a name has nearly that of one of these credits, and its amount.
   */
  private static boolean isRetyped(List<CreditLine> added, List<Entry> lost) {
    return NamedAmount.anySimilar(
        added.stream()
            .filter(line -> line.address().isEmpty() && !hasOwnId(line))
            .map(line -> new NamedAmount(line.name(), line.amount()))
            .toList(),
        lost.stream()
            .map(each -> new NamedAmount(each.credit().name(), each.credit().amount()))
            .toList());
  }

  /** Whether each line's id certainly differs from those of this batch's equal credits. */
  private boolean hasOnlyNewSerialIds() {
    Map<String, SerialId> parsed = new HashMap<>();
    Set<String> known =
        ownById.keySet().stream()
            .map(id -> RecipientIdentity.of(id, ""))
            .collect(Collectors.toSet());
    for (CreditLine line : lines) {
      SerialId id = SerialId.of(line.id());
      List<Entry> alike =
          Stream.concat(contents(line).stream(), traces(line).stream())
              .flatMap(each -> equal.getOrDefault(each, List.of()).stream())
              .filter(each -> each.batch().equals(batch))
              .toList();
      if (!hasOwnId(line)
          || id.series().isEmpty()
          || known.contains(RecipientIdentity.of(line.id(), ""))
          || !alike.stream()
              .allMatch(each ->
                  each.hasOwnId()
                      && id.differsFrom(parsed.computeIfAbsent(each.id(), SerialId::of)))) {
        return false;
      }
    }
    // A list that is known only by its amounts has no equal credit to compare with.
    return !parsed.isEmpty();
  }

  private static String label(String name, String address, String id) {
    return (name + " " + address).strip() + (isOwnId(id, name, address) ? " (" + id + ")" : "");
  }

  private static CreditLine withIdOf(Entry entry, CreditLine line) {
    String address = line.address().isEmpty() ? entry.credit().account() : line.address();
    return line.withIdentity(entry.id(), line.person()).withAddress(address);
  }

  /** The first number that no line has taken. If the ledger has it, the amount was changed. */
  private static CreditLine withFreeId(CreditLine line, Set<String> taken) {
    if (hasOwnId(line)) {
      return line;
    }
    String id = line.id();
    for (int ordinal = 1; !taken.add(id); ordinal++) {
      id = numbered(recipient(line), ordinal);
    }
    return line.withIdentity(id, id);
  }

  /**
   * Finds the batch of which this list is probably a copy: one that shares half of the smaller of
   * the two, or a line with its id. A list that several batches make up more than half of counts
   * too.
   *
   * @param fresh the lines that the ledger does not have under this batch
   * @param strictBatch a batch with which a single shared line is enough
   */
  public @Nullable Resemblance resemblance(List<CreditLine> fresh, String strictBatch) {
    Map<String, Integer> shared = new LinkedHashMap<>();
    Set<String> certain = new HashSet<>(Set.of(strictBatch));
    Set<Entry> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    int known = 0;
    for (CreditLine line : fresh) {
      Set<String> batches = new HashSet<>();
      List<Entry> alike = new ArrayList<>(equalTo(line));
      traces(line).forEach(each -> alike.addAll(equal.getOrDefault(each, List.of())));
      for (Entry entry : alike) {
        if (entry.batch().equals(batch) || batches.contains(entry.batch()) || !counted.add(entry)) {
          continue;
        }
        batches.add(entry.batch());
        shared.merge(entry.batch(), 1, Integer::sum);
        if (hasOwnId(line)
            && isSame(line, entry)
            && !Collections.disjoint(
                RecipientIdentity.keys(entry.id()), RecipientIdentity.keys(line.id()))) {
          certain.add(entry.batch());
        }
      }
      known += batches.isEmpty() ? 0 : 1;
    }
    boolean isMostlyKnown = 2 * known > lines.size();
    int knownLines = known;
    return shared.entrySet().stream()
        .filter(each ->
            isMostlyKnown
                || certain.contains(each.getKey())
                || 2 * each.getValue()
                    >= Math.min(lines.size(), batchSizes.getOrDefault(each.getKey(), 0)))
        .max(Map.Entry.comparingByValue())
        .map(each -> new Resemblance(each.getKey(), knownLines))
        .orElse(null);
  }

  private List<Entry> equalTo(CreditLine line) {
    return matches.computeIfAbsent(
        contents(line),
        contents ->
            contents.stream()
                .flatMap(each -> equal.getOrDefault(each, List.of()).stream())
                .filter(entry -> isSame(line, entry))
                .distinct()
                .toList());
  }

  private static List<Contents> contents(CreditLine line) {
    return Stream.of(line.address(), RecipientIdentity.ofCreditName(line.name()))
        .filter(recipient -> !recipient.isEmpty())
        .map(recipient -> new Contents(recipient, line.token(), line.amount()))
        .toList();
  }

  private static List<Contents> contents(Credit credit) {
    String trace = credit.name().isEmpty() ? "" : NameTrace.of(credit.name()).toString();
    return Stream.of(credit.account(), RecipientIdentity.ofCreditName(credit.name()), trace)
        .map(recipient -> new Contents(recipient, credit.token(), credit.amount()))
        .toList();
  }

  /** No spreadsheet changes an address, so a line that has one needs no trace. */
  private static List<Contents> traces(CreditLine line) {
    return NameTrace.of(line.name()).origins().stream()
        .filter(_ -> line.address().isEmpty())
        .map(trace -> new Contents(trace.toString(), line.token(), line.amount()))
        .toList();
  }

  private static boolean isSame(CreditLine line, Entry entry) {
    return entry.credit().amount() == line.amount()
        && entry.credit().token().equals(line.token())
        && hasRecipient(line, entry);
  }

  /**
   * Names are compared, ignoring case, accents and spacing, unless both the line and the credit
   * were given an address.
   */
  private static boolean hasRecipient(CreditLine line, Entry entry) {
    Credit credit = entry.credit();
    boolean isByName = line.address().isEmpty() || withoutOrdinal(entry.id()).equals(credit.name());
    return credit.account().equals(line.address())
        || (isByName
            && !line.name().isEmpty()
            && RecipientIdentity.ofCreditName(credit.name())
                .equals(RecipientIdentity.ofCreditName(line.name())));
  }

  private static boolean hasOwnId(CreditLine line) {
    return isOwnId(line.id(), line.name(), line.address());
  }

  /** Whether an id comes from an id column, rather than from the recipient. */
  private static boolean isOwnId(String id, String name, String address) {
    String base = withoutOrdinal(id);
    return !id.equals(name) && !base.equals(name) && !base.equals(address);
  }

  private static String withoutOrdinal(String id) {
    return ORDINAL.matcher(id).replaceFirst("");
  }
}
