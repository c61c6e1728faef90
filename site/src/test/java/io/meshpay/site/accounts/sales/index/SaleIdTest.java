package io.meshpay.site.accounts.sales.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The pages' tests have the same example. */
final class SaleIdTest {
  private static final String TILL = "0123456789abcdef";

  @Test
  void anIdNamesItsAmountAndItsTill() {
    UUID id = SaleId.of(TILL, 450, 0xABCDEF, 1_800_000_000);
    assertEquals("abcdef5c-6a87-851e-b374-736b49d20000", id.toString());
    assertTrue(SaleId.isSaleOf(id, 450) && SaleId.isFrom(id, TILL, 450));
    assertFalse(SaleId.isSaleOf(id, 451));
    assertFalse(SaleId.isFrom(id, "fedcba9876543210", 450));
    assertFalse(SaleId.isSaleOf(new UUID(1, 2), 450));
  }
}
