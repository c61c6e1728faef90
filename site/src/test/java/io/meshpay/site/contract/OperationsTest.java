package io.meshpay.site.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.SiteJson;
import java.lang.reflect.RecordComponent;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests what the annotations of the requests refuse. */
final class OperationsTest {
  @Test
  void everyOperationRefusesAMalformedKey() {
    for (Operation operation : Operations.all()) {
      for (RecordComponent field : operation.request().getRecordComponents()) {
        String name = field.getName();
        if (Set.of("key", "attempt", "topUp", "code").contains(name)) {
          assertRefused(
              name + " must be 32 lower-case hexadecimal digits",
              operation.request(),
              "{'%s':'%s'}".formatted(name, "A".repeat(32)));
        }
      }
    }
  }

  @Test
  void aKeyIsAStringThatIsRequiredUnlessItIsNullable() {
    assertRefused("key must be a string", PayoutRequest.Settle.class, "{'key':1}");
    assertRefused(
        "key must be 32 lower-case hexadecimal digits", PayoutRequest.Settle.class, "{'key':''}");
    assertRefused("key is required", PayoutRequest.Settle.class, "{'key':null}");
    assertRefused("key is required", PayoutRequest.Settle.class, "{}");
    assertNull(SiteJson.readRequest("{}", StallRequest.EndSales.class).key());
    assertNull(SiteJson.readRequest("{\"key\":null}", StallRequest.EndSales.class).key());
  }

  @Test
  void anEnumHasOneSpelling() {
    assertEquals(
        SalesRequest.ExportKind.TOP_UPS,
        SiteJson.readRequest("{\"kind\":\"top-ups\"}", SalesRequest.Export.class).kind());
    assertRefused(
        "direction must be one of [\"float\",\"fromSafe\",\"toSafe\"]",
        DrawerRequest.MoveCash.class,
        "{'direction':'FROM_SAFE'}");
  }

  private static void assertRefused(String message, Class<?> request, String json) {
    assertEquals(
        message,
        assertThrows(
                IllegalArgumentException.class,
                () -> SiteJson.readRequest(json.replace('\'', '"'), request))
            .getMessage(),
        request.getName());
  }
}
