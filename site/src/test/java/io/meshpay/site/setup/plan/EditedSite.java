package io.meshpay.site.setup.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An organiser's directory with a template that a test edits as a volunteer would. */
public record EditedSite(Path directory) {
  public static final String IBAN = "DE89 3704 0044 0532 0130 00";

  /** Writes a template with its examples replaced, and a certificate for 90 days. */
  public static EditedSite of(SiteTemplate template, Path directory) throws Exception {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve(SiteFile.NAME), template.text());
    String openssl =
        "openssl req -x509 -nodes -subj /CN=test -keyout privkey.pem -out fullchain.pem -days 90"
            + " -newkey ec -pkeyopt ec_paramgen_curve:P-256"
            + " -addext subjectAltName=DNS:*.example.org";
    ProcessBuilder process = new ProcessBuilder(openssl.split(" ")).directory(directory.toFile());
    assertEquals(0, process.start().waitFor());
    return new EditedSite(directory)
        .replace("Your Event", "Summer Festival")
        .replace("pay.your-domain.example", "pay.example.org")
        .replace("Your Association", "Festival Association")
        .replace("DE00 0000 0000 0000 0000 00", IBAN)
        .replace("Your First Stall", "Tea")
        .replace("# products = [{", "products = [{");
  }

  public String text() throws IOException {
    return Files.readString(directory.resolve(SiteFile.NAME));
  }

  public EditedSite write(String text) throws IOException {
    Files.writeString(directory.resolve(SiteFile.NAME), text);
    return this;
  }

  /** Replaces the first occurrence of a text, which must exist. */
  public EditedSite replace(String old, String edited) throws IOException {
    String text = text();
    int at = text.indexOf(old);
    assertTrue(at >= 0, old);
    return write(text.substring(0, at) + edited + text.substring(at + old.length()));
  }

  public EditedSite append(String lines) throws IOException {
    return write(text() + lines + "\n");
  }

  /** Returns how a message names the first line that contains a text. */
  public String lineOf(String part) throws IOException {
    long before = text().lines().takeWhile(line -> !line.contains(part)).count();
    return "site.toml, line " + (before + 1) + ": ";
  }
}
