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
        TypeScriptTypes.of(
            Operations.all().stream().filter(TypeScriptTypesTest::reachesPages).toList()));
  }

  /** The web node serves a card holder's operations under paths of their own. */
  private static boolean reachesPages(Operation operation) {
    return !operation.isInternal() || operation.api().equals("till");
  }

  @Test
  void noTwoOperationsHaveOnePath() {
    List<String> paths = Operations.all().stream().map(Operation::path).toList();
    assertEquals(paths.stream().distinct().toList(), paths);
  }
}
