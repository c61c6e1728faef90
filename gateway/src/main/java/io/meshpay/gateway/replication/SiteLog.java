package io.meshpay.gateway.replication;

import java.nio.file.Path;
import java.util.Map;

/**
 * The log that a site offers its gateway.
 *
 * @param siteFiles see {@link LedgerFile}
 */
public record SiteLog(LogAccess access, Map<String, Path> siteFiles) {
  public LedgerFile file(Path ledger, Path wallet) {
    return new LedgerFile(ledger, LedgerFile.writerFileBeside(wallet), siteFiles);
  }

  public LogWriter writer(Path ledger, Path wallet) {
    return new LogWriter(file(ledger, wallet), access);
  }
}
