package io.meshpay.web.server;

import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.web.site.PublishedStalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The body of {@code /stalls.json}: the gateway's custodial stalls, and the node's own file, which
 * is read again whenever it changes. The pages verify the signatures. If the file is damaged, the
 * previous list stays in use. Thread-safe.
 */
final class StallsFile {
  private static final Logger LOG = LoggerFactory.getLogger(StallsFile.class);
  private static final int BYTES_MAX = 4 << 20;
  private static final String NAME = "stalls.json";
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final JsonNode EMPTY = JSON.readTree("{\"stalls\":[]}");

  private record Version(@Nullable Object inode, FileTime modified, long bytes) {}

  private record Sources(PublishedStalls custodial, JsonNode own) {
    StaticFile toFile() {
      JsonNode json =
          custodial.equals(PublishedStalls.NONE) ? own : custodial.mergedWith(own.path("stalls"));
      return new StaticFile(NAME, JSON.writeValueAsBytes(json));
    }
  }

  private final Path file;
  private final Supplier<PublishedStalls> custodial;
  private @Nullable Version version;
  private JsonNode own = EMPTY;
  private Sources served = new Sources(PublishedStalls.NONE, EMPTY);
  private StaticFile body = served.toFile();
  private String loggedProblem = "";

  StallsFile(Path file, Supplier<PublishedStalls> custodial) {
    this.file = file;
    this.custodial = custodial;
  }

  /** Returns the current list. It blocks, so do not call it on an event loop. */
  synchronized StaticFile current() {
    readOwn();
    Sources now = new Sources(custodial.get(), own);
    if (!now.equals(served)) {
      body = now.toFile();
    }
    served = now; // Comparing identical objects is quick.
    return body;
  }

  private void readOwn() {
    try {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      Version found = new Version(now.fileKey(), now.lastModifiedTime(), now.size());
      if (!found.equals(version)) {
        byte[] contents = InputFile.read(file, BYTES_MAX + 1);
        version = found;
        own = parse(contents);
        loggedProblem = "";
      }
    } catch (NoSuchFileException e) {
      version = null;
      own = EMPTY;
    } catch (IOException | JacksonException e) {
      String problem = FailureText.describe(e);
      if (!problem.equals(loggedProblem)) {
        LOG.warn("cannot use {}, so the previous stall list is served: {}", file, problem);
      }
      loggedProblem = problem;
    }
  }

  private static JsonNode parse(byte[] contents) throws IOException {
    if (contents.length > BYTES_MAX) {
      throw new IOException("it is larger than " + BYTES_MAX + " bytes");
    }
    JsonNode json = JSON.readTree(contents);
    if (!json.path("stalls").isArray()) {
      throw new IOException("it has no \"stalls\" array");
    }
    return json;
  }
}
