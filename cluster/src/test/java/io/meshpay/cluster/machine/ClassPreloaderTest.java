package io.meshpay.cluster.machine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ClassPreloaderTest {
  /** The preloader ignores failures, so a renamed package would otherwise go unnoticed. */
  @Test
  @Tag("slow")
  void findsEveryPackage() throws Exception {
    for (ClassPreloader.PackageTree tree : ClassPreloader.LEADER_PACKAGES) {
      assertTrue(ClassPreloader.load(tree) > 10, tree.name());
    }
  }
}
