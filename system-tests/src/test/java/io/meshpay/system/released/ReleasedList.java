package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The lists of public interfaces recorded for each released version, one file per list in that
 * version's directory. A later build may add entries but must keep all of them.
 * docs/internals/releasing.md explains how to record a new version.
 */
public enum ReleasedList {
  COMMANDS,
  JSON,
  METRICS,
  ROUTES,
  SETTINGS,

  /** The JSON, routes and metrics of the web node, the cash desk and committee changes. */
  SITE,

  /** The JSON of the console, cards and {@code site} commands during an event. */
  EVENT,

  /** The refusal codes of the site API. */
  REFUSALS,

  /** The JSON, status pages and metrics of a cluster. */
  CLUSTER;

  private static final Path VERSIONS =
      Path.of(System.getProperty("meshpay.root", ".."))
          .resolve("system-tests/src/test/resources/released");

  /** Set this system property to a version name to record this build's lists. */
  private static final String RECORD_PROPERTY = "meshpay.record";

  /**
   * Asserts that this build keeps everything recorded for a subject.
   *
   * @param subject the name prefix of the entries to check
   */
  public void check(String subject, Facts build) throws IOException {
    String recorded = System.getProperty(RECORD_PROPERTY);
    if (recorded != null) {
      record(VERSIONS.resolve(recorded), build);
    }
    checkAgainst(versions(), subject, build);
  }

  /**
   * Like {@link #check}, for a run whose data cannot produce all that a version has recorded. It
   * skips the lists from that version on, and records nothing.
   */
  void checkBefore(String version, Facts build) throws IOException {
    checkAgainst(
        versions().stream().takeWhile(each -> !each.endsWith(version)).toList(), "", build);
  }

  private void checkAgainst(List<Path> directories, String subject, Facts build)
      throws IOException {
    List<Facts> versions = new ArrayList<>();
    for (Path version : directories) {
      Facts released = Facts.read(file(version)).of(subject);
      Facts missing = released.without(build);
      assertTrue(
          missing.isEmpty(),
          () ->
              "programs rely on what %s had, so keep it and say what to use instead: %s"
                  .formatted(version.getFileName(), missing));
      versions.add(released);
    }
    assertFalse(versions.stream().allMatch(Facts::isEmpty), "nothing is recorded of " + subject);
  }

  /** Returns the directories of the versions that have this list. */
  List<Path> versions() throws IOException {
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      return versions.filter(version -> Files.exists(file(version))).sorted().toList();
    }
  }

  Path file(Path version) {
    return version.resolve(name().toLowerCase(Locale.ROOT) + ".txt");
  }

  /** Merges into the existing file, because several tests may each record part of a list. */
  private void record(Path version, Facts build) throws IOException {
    Facts all = new Facts();
    if (Files.exists(file(version))) {
      all.addAll(Facts.read(file(version)));
    }
    all.addAll(build);
    Files.createDirectories(version);
    all.write(file(version));
  }
}
