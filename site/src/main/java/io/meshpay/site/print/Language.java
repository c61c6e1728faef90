package io.meshpay.site.print;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.FormatStyle;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The texts for printing in one language: the section "print" of the resource {@code TAG.json}. */
public final class Language {
  private static final String ENGLISH = "en";
  private static final String SUFFIX = ".json";

  private final String tag;
  private final JsonNode file;

  private Language(String tag) {
    this.tag = tag;
    try (InputStream in = Language.class.getResourceAsStream(tag + SUFFIX)) {
      file = JsonMapper.shared().readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the language file " + tag + SUFFIX, e);
    }
  }

  /**
   * Returns the language with a BCP 47 tag, such as "ar", in any case.
   *
   * @throws IllegalArgumentException if it has no file
   */
  public static Language of(String tag) {
    List<String> known = tags();
    for (String each : known) {
      if (each.equalsIgnoreCase(tag)) {
        return new Language(each);
      }
    }
    throw new IllegalArgumentException(
        "unknown language \"" + tag + "\": use one of " + String.join(", ", known));
  }

  /** Returns the tags of all language files, sorted. */
  public static List<String> tags() {
    Path classes =
        Path.of(
            URI.create(
                Language.class.getProtectionDomain().getCodeSource().getLocation().toString()));
    String directory = Language.class.getPackageName().replace('.', '/');
    try (FileSystem jar = Files.isDirectory(classes) ? null : FileSystems.newFileSystem(classes);
        Stream<Path> files =
            Files.list(jar == null ? classes.resolve(directory) : jar.getPath(directory))) {
      return files
          .map(path -> path.getFileName().toString())
          .filter(name -> name.endsWith(SUFFIX))
          .map(name -> name.substring(0, name.length() - SUFFIX.length()))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the language files in " + classes, e);
    }
  }

  public String tag() {
    return tag;
  }

  /** Returns "ltr" or "rtl", as HTML's {@code dir} attribute takes it. */
  public String direction() {
    return file.required("direction").asString();
  }

  public boolean machineTranslated() {
    return file.required("machineTranslated").asBoolean();
  }

  /**
   * Tells a card's holder how to get the rest of their money.
   *
   * @param deadline an ISO date, or empty
   */
  String refundHelp(String deadline) {
    return deadline.isEmpty() ? text("refund") : text("refundUntil").replace("{0}", date(deadline));
  }

  /** Spells out the month, so that no reader swaps it with the day. */
  String date(String isoDate) {
    Locale locale = tag.equals(ENGLISH) ? Locale.UK : Locale.forLanguageTag(tag);
    return DateTimeFormatter.ofLocalizedDate(FormatStyle.LONG)
        .withLocale(locale)
        .format(LocalDate.parse(isoDate));
  }

  /** Returns plain text, in English if this language lacks it. */
  public String text(String key) {
    JsonNode text = file.path("texts").path("print").get(key);
    if (text != null) {
      return text.asString();
    }
    if (tag.equals(ENGLISH)) {
      throw new IllegalArgumentException("en.json has no printed text \"" + key + "\"");
    }
    return new Language(ENGLISH).text(key);
  }
}
