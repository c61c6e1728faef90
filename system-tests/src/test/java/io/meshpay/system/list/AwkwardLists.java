package io.meshpay.system.list;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Month;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Generates lists of distinct people whose ids, names and amounts a spreadsheet tends to change.
 * Each list has its own range of amounts, so its credits can be counted without comparing any id or
 * name. No amount is the sum of others, because such a line may be left out as a total.
 */
final class AwkwardLists {
  private static final int ID_KINDS = 14;
  private static final List<String> NAMES =
      List.of("Anna", "Zoë", "Łukasz", "O’Neil", "Nguyễn", "Ben, the cook", "\"Jo\"", "محمد", "李");
  private static final List<String> AMOUNTS = List.of("%.2f", "%,.2f", "%.2f EUR");

  private final Random random;
  private final Locale locale;
  private final Path directory;
  private int people = 100;
  private int dates;
  private int lists;

  enum Columns {
    ID_AND_NAME,
    NAME,
    /** An aid list has only ids, and a credit list has them in place of names. */
    CODE
  }

  /** A file, and the amounts of its people. */
  record Version(Path file, List<Long> cents) {}

  /** A list, and the same list shuffled with one more person. */
  record Sample(Version first, Version grown) {}

  AwkwardLists(Random random, Locale locale, Path directory) {
    this.random = random;
    this.locale = locale;
    this.directory = directory;
  }

  Sample next(Columns columns, boolean isAid) throws IOException {
    long baseCents = 100_000 + 100L * ++lists;
    int stepCents = random.nextBoolean() ? 0 : 5;
    boolean isUniform = random.nextBoolean();
    int idKind = random.nextInt(ID_KINDS);
    boolean isCyrillic = random.nextInt(4) == 0;
    List<String> rows = new ArrayList<>();
    List<Long> cents = new ArrayList<>();
    for (int i = random.nextInt(2, 7); i > 0; i--) {
      people++;
      cents.add(baseCents + (long) i * stepCents);
      String name = isCyrillic ? "Анна " + surname('к') : pick(NAMES) + " " + surname('k');
      rows.add(
          row(columns, id(isUniform ? idKind : random.nextInt(ID_KINDS)), name, cents.getLast()));
    }
    String header =
        switch (columns) {
          case ID_AND_NAME -> "id;name;amount";
          case NAME -> "name;amount";
          case CODE -> isAid ? "id;amount" : "name;amount";
        };
    Version first = write("first", header, rows, cents);
    people++;
    cents.add(baseCents);
    rows.add(row(columns, "N-" + people, "Nora " + surname('k'), baseCents));
    Collections.shuffle(rows, random);
    return new Sample(first, write("grown", header, rows, cents));
  }

  private String id(int kind) {
    return switch (kind) {
      case 0 -> "000" + people;
      case 1 -> "73" + people + "e03";
      case 2 -> people + "E4";
      case 3 -> people + ".10";
      case 4 -> people + ",50";
      case 5 -> "+49170" + people;
      case 6 -> people + "5123456789123";
      // These differ only in digits that a spreadsheet drops, so they collapse into one id.
      case 7 -> (100 + lists) + "00000000000000" + people;
      case 8 -> "(" + people + ")";
      case 9 -> people + "%";
      case 10 -> "HH-0" + people;
      default -> date(kind);
    };
  }

  /** Days above 12 stay distinct in any order of day and month. */
  private String date(int kind) {
    Month month = Month.of(1 + dates % 12);
    int day = 13 + dates++ / 12;
    return switch (kind) {
      case 11 -> month.name().substring(0, 3) + "-" + day;
      case 12 -> month.getValue() + "/" + day;
      default -> day + "." + month.getValue() + ".27";
    };
  }

  /** Spells the person's number with ten letters of an alphabet. */
  private String surname(char zero) {
    StringBuilder name = new StringBuilder();
    Integer.toString(people).chars().forEach(digit -> name.appendCodePoint(zero + digit - '0'));
    return name.append(zero).toString();
  }

  private String row(Columns columns, String id, String name, long cents) {
    String quoted = '"' + name.replace("\"", "\"\"") + '"';
    String who =
        switch (columns) {
          case ID_AND_NAME -> id + ";" + quoted;
          case NAME -> quoted;
          case CODE -> id;
        };
    // The Windows code pages lack the narrow space with which Java groups French digits.
    return who
        + ";"
        + String.format(locale, pick(AMOUNTS), BigDecimal.valueOf(cents, 2))
            .replace('\u202f', '\u00a0');
  }

  private Version write(String name, String header, List<String> rows, List<Long> cents)
      throws IOException {
    Path file = directory.resolve(lists + "-" + name + ".csv");
    Files.writeString(file, header + "\n" + String.join("\n", rows) + "\n");
    return new Version(file, List.copyOf(cents));
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
