package io.meshpay.client.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests the transitive Maven dependencies of an application that uses this module. Applications do
 * not inherit our parent's managed versions, so every Netty artifact that Vert.x needs must also be
 * declared here. Otherwise they would mix two Netty versions.
 */
final class DependenciesTest {
  private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>(.*?)</dependency>");
  private static final Pattern NETTY = Pattern.compile("<artifactId>(netty-[^<]*)</artifactId>");

  @Test
  void applicationGetsSingleNettyVersion() throws IOException, URISyntaxException {
    Set<String> missing = netty(vertxPom());
    assertFalse(missing.isEmpty());
    Path pom = Path.of(System.getProperty("meshpay.root", ".."), "client", "pom.xml");
    missing.removeAll(netty(Files.readString(pom)));
    assertEquals(Set.of(), missing, "add them to client/pom.xml");
  }

  /** Returns the file that Maven has stored beside Vert.x's jar. */
  private static String vertxPom() throws IOException, URISyntaxException {
    Path jar = Path.of(Vertx.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    return Files.readString(Path.of(jar.toString().replaceFirst("\\.jar$", ".pom")));
  }

  /** Returns a pom's runtime Netty dependencies. */
  private static Set<String> netty(String pom) {
    String own = pom.replaceAll("(?s)<(dependencyManagement|profiles)>.*?</\\1>", "");
    return DEPENDENCY
        .matcher(own)
        .results()
        .map(dependency -> dependency.group(1))
        .filter(text -> !text.contains("<optional>true") && !text.contains("<scope>test"))
        .flatMap(text -> NETTY.matcher(text).results())
        .map(name -> name.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
