package io.meshpay.site.command;

import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.print.CardSheet;
import io.meshpay.site.setup.build.CardIssuer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Gatherers;

/** Writes sheets of payment cards, and never overwrites a sheet that may not be printed yet. */
record CardPrinter(CardIssuer issuer, CardSheet sheet) {
  /** A browser prints 200 pages without trouble. */
  static final int CARDS_PER_FILE_MAX = 1_000;

  /** A card to print, and who gets it; empty for a blank card. */
  record Entry(CardCode code, String recipient) {}

  /** Returns the files that hold the cards: this one, or numbered ones beside it. */
  List<Path> write(Path file, List<Entry> cards) throws IOException {
    List<Path> files = new ArrayList<>();
    for (List<Entry> part :
        cards.stream().gather(Gatherers.windowFixed(CARDS_PER_FILE_MAX)).toList()) {
      String page = CardSheet.page(part.stream().map(this::html).toList());
      files.add(write(file, page.getBytes(StandardCharsets.UTF_8)));
    }
    return files;
  }

  private String html(Entry card) {
    CardCode code = card.code();
    return sheet.paymentCard(
        code.link(issuer.url()),
        code.serial(),
        code.stubCode(),
        card.recipient(),
        issuer.refunds());
  }

  private static Path write(Path wanted, byte[] page) throws IOException {
    String stem = String.valueOf(wanted.getFileName()).replaceFirst("\\.html$", "");
    Path file = wanted;
    for (int number = 2;
        Files.exists(file) && !Arrays.equals(InputFile.read(file, page.length + 1), page);
        number++) {
      file = wanted.resolveSibling(stem + "-" + number + ".html");
    }
    var _ = PrivateFiles.update(file, page);
    return file;
  }
}
