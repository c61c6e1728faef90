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
import java.util.regex.Pattern;
import java.util.stream.Gatherers;

/** Writes files of payment cards, and never overwrites one that may not be printed yet. */
record CardPrinter(CardIssuer issuer, CardSheet sheet) {
  /** A browser prints 200 pages without trouble. */
  private static final int CARDS_PER_FILE_MAX = 1_000;

  /** A card to print, and who gets it; empty for a blank card. */
  record Entry(CardCode code, String recipient) {}

  /** Returns the files that hold the cards: this one, or numbered ones beside it. */
  List<Path> write(Path file, List<Entry> cards) throws IOException {
    List<Path> files = new ArrayList<>();
    for (List<Entry> part :
        cards.stream().gather(Gatherers.windowFixed(CARDS_PER_FILE_MAX)).toList()) {
      String page = sheet.page(part.stream().map(this::html).toList());
      files.add(write(file, ".html", page.getBytes(StandardCharsets.UTF_8)));
    }
    return files;
  }

  /** Returns the ZIP file for a print shop: this one, or a numbered one beside it. */
  Path export(Path file, List<Entry> cards) throws IOException {
    return write(file, ".zip", CardExport.zip(issuer, cards.stream().map(Entry::code).toList()));
  }

  private String html(Entry card) {
    CardCode code = card.code();
    if (CardCode.isCrew(code.serial())) {
      return sheet.crewCard(code.link(issuer.url()), code.serial(), code.stubCode());
    }
    return sheet.paymentCard(
        code.link(issuer.url()),
        code.serial(),
        code.stubCode(),
        card.recipient(),
        issuer.refunds());
  }

  private static Path write(Path wanted, String extension, byte[] content) throws IOException {
    String stem =
        String.valueOf(wanted.getFileName()).replaceFirst(Pattern.quote(extension) + "$", "");
    Path file = wanted;
    for (int number = 2;
        Files.exists(file) && !Arrays.equals(InputFile.read(file, content.length + 1), content);
        number++) {
      file = wanted.resolveSibling(stem + "-" + number + extension);
    }
    var _ = PrivateFiles.update(file, content);
    return file;
  }
}
