package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NamedAmountTest {
  @ParameterizedTest
  @CsvSource({
    "Jörg Müller-Weiß, Joerg Mueller Weiss, true",
    "Ben Meier, 'Meyer, Ben', true",
    "Jon, John, true",
    "Carla Diaz, Karla Diaz, true",
    "Sarah, Sara, true",
    "Brian, Brain, true",
    "Наталья, Наталия, true",
    "Anna Berg, Nils Berg, false",
    "Guest 1001, Guest 1002, false",
    "Guest1, Guest2, false",
    "Tent A, Tent B, false",
    "王伟, 王芳, false"
  })
  void aRetypedNameIsSimilarAtTheSameAmount(String name, String typed, boolean isSimilar) {
    List<NamedAmount> paid = List.of(new NamedAmount("Other", 5), new NamedAmount(name, 5));
    List<NamedAmount> added = List.of(new NamedAmount(typed, 5));
    assertEquals(isSimilar, NamedAmount.anySimilar(added, paid));
    assertEquals(isSimilar, NamedAmount.anySimilar(paid, added));
    assertFalse(NamedAmount.anySimilar(List.of(new NamedAmount(typed, 6)), paid));
  }
}
