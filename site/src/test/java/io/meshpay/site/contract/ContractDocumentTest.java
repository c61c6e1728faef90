package io.meshpay.site.contract;

import io.meshpay.testing.GeneratedPage;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the reference of the site API in step with the contract's records and their Javadoc. */
@Tag("docs")
final class ContractDocumentTest {
  @Test
  void theReferenceHasEveryRouteAndObject() throws IOException {
    ContractReference reference = new ContractReference(Operations.all(), new ContractComments());
    GeneratedPage.check("reference/site-routes.md", "routes", reference.routes());
    GeneratedPage.check("reference/site-json.md", "objects", reference.objects());
  }
}
