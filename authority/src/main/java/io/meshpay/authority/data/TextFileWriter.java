package io.meshpay.authority.data;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Replaces a small text file atomically. A cluster does so on all replicas. */
@FunctionalInterface
public interface TextFileWriter {
  TextFileWriter LOCAL = DurableFiles::replace;

  void replace(Path file, String text) throws IOException;
}
