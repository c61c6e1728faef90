package io.meshpay.site.print;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The files' completeness is checked by language-files.test.ts. */
class LanguageTest {
  @Test
  void findsTheFilesWithoutAListOfThem() {
    assertTrue(Language.tags().containsAll(List.of("ar", "de", "en", "es", "fr", "uk")));
    Language arabic = Language.of("AR");
    assertEquals("rtl", arabic.direction());
    assertEquals("ترجمة آلية", arabic.text("machineTranslated"));
    assertTrue(arabic.machineTranslated());
    assertFalse(Language.of("de").machineTranslated());
  }

  @Test
  void refusesAnUnknownLanguageOrText() {
    Exception refusal =
        assertThrows(IllegalArgumentException.class, () -> Language.of("../languages/ar"));
    assertTrue(String.valueOf(refusal.getMessage()).contains("use one of ar, "));
    assertThrows(IllegalArgumentException.class, () -> Language.of("fr").text("nothing"));
  }
}
