package io.meshpay.site.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.site.Operation;
import io.meshpay.testing.GeneratedPage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the pages' types in step with the operations. */
@Tag("docs")
final class TypeScriptTypesTest {
  @Test
  void thePagesHaveTheTypesOfTheOperations() throws IOException {
    GeneratedPage.checkFile(
        "browser/pages/src/common/contract.ts",
        TypeScriptTypes.of(Operations.all().stream().filter(each -> !each.isInternal()).toList()));
  }

  @Test
  void noTwoOperationsHaveOnePath() {
    List<String> paths = Operations.all().stream().map(Operation::path).toList();
    assertEquals(paths.stream().distinct().toList(), paths);
  }
}
