package io.meshpay.protocol.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.AssertionFailedError;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * The schema may grow as SBE 1.0 allows it (its chapter "Schema extension mechanism"): messages,
 * types and values of enums may be added; fields, groups and variable data only behind those that
 * there are, with the version that has them first; composites stay as they are.
 */
final class ReleasedSchemaTest {
  private static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));

  /** What says nothing of the bytes. */
  private static final Set<String> FREE = Set.of("description", "version", "semanticVersion");

  private static final Set<String> BLOCKS = Set.of("sbe:message", "group");

  private static String released(String version) throws Exception {
    return Files.readString(
        ROOT.resolve("protocol/src/test/resources/released/" + version + "/meshpay.xml"));
  }

  private static void check(String released, String now) throws Exception {
    check("schema", parse(released), parse(now));
  }

  private static Element parse(String schema) throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new ByteArrayInputStream(schema.getBytes(StandardCharsets.UTF_8)))
        .getDocumentElement();
  }

  private static void check(String where, Element released, Element now) {
    assertEquals(description(released), description(now), where);
    Map<String, List<Element>> before = children(released);
    Map<String, List<Element>> after = children(now);
    for (Map.Entry<String, List<Element>> kind : before.entrySet()) {
      List<Element> there = after.getOrDefault(kind.getKey(), List.of());
      for (int i = 0; i < kind.getValue().size(); i++) {
        Element child = kind.getValue().get(i);
        String name = where + ", " + child.getAttribute("name");
        assertTrue(i < there.size(), name + " is gone");
        check(name, child, there.get(i));
      }
    }
    if (released.getTagName().equals("composite")) {
      assertEquals(before.keySet(), after.keySet(), where + " may not grow");
      before.forEach((kind, all) ->
          assertEquals(all.size(), after.getOrDefault(kind, List.of()).size(), where));
    } else if (BLOCKS.contains(released.getTagName())) {
      after.forEach((kind, all) ->
          all.stream()
              .skip(before.getOrDefault(kind, List.of()).size())
              .forEach(added ->
                  assertTrue(
                      added.hasAttribute("sinceVersion"),
                      where + ", " + added.getAttribute("name") + " has no sinceVersion")));
    }
  }

  /** Its name, and whatever else fixes its bytes. */
  private static Map<String, String> description(Element element) {
    Map<String, String> all = new TreeMap<>();
    for (int i = 0; i < element.getAttributes().getLength(); i++) {
      Node attribute = element.getAttributes().item(i);
      if (!FREE.contains(attribute.getNodeName())) {
        all.put(attribute.getNodeName(), attribute.getNodeValue());
      }
    }
    if (element.getTagName().equals("validValue")) {
      all.put("value", element.getTextContent());
    }
    return all;
  }

  /** In a block in their order, by kind, as each kind has a place of its own; else by name. */
  private static Map<String, List<Element>> children(Element parent) {
    boolean isOrdered =
        BLOCKS.contains(parent.getTagName()) || parent.getTagName().equals("composite");
    Map<String, List<Element>> children = new TreeMap<>();
    for (Node each = parent.getFirstChild(); each != null; each = each.getNextSibling()) {
      if (each instanceof Element child) {
        String kind = isOrdered ? "" : child.getAttribute("name");
        if (BLOCKS.contains(parent.getTagName())) {
          kind = child.getTagName();
        }
        children.computeIfAbsent(kind, first -> new ArrayList<>()).add(child);
      }
    }
    return children;
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.1", "0.0.2", "0.0.3", "1.0.0", "1.1.0", "1.2.0", "1.3.0"})
  void itHasOnlyGrown(String version) throws Exception {
    check(released(version), Files.readString(ROOT.resolve("protocol/src/main/sbe/meshpay.xml")));
  }

  @ParameterizedTest
  @CsvSource({
    "name=\"certificatesMax\" id=\"4\" type=\"uint16\", name=\"certificatesMax\" id=\"4\""
        + " type=\"uint32\"",
    "<field name=\"epoch\" id=\"2\" type=\"int64\"/>, ''",
    "<type name=\"leafCount\" primitiveType=\"uint16\"/>, <type name=\"leafCount\""
        + " primitiveType=\"uint16\"/><type name=\"more\" primitiveType=\"uint8\"/>",
    "<data name=\"certificate\" id=\"2\" type=\"varDataEncoding\"/>, <data name=\"certificate\""
        + " id=\"2\" type=\"varDataEncoding\"/><data name=\"more\" id=\"3\""
        + " type=\"varDataEncoding\"/>",
    "VOIDED\">2<, VOIDED\">3<",
  })
  void whatWouldBreakClientsIsFound(String before, String after) throws Exception {
    String schema = released("0.0.1");
    assertTrue(schema.contains(before), before);
    assertThrows(AssertionFailedError.class, () -> check(schema, schema.replace(before, after)));
  }

  @Test
  void whatSbeAllowsIsFree() throws Exception {
    String schema = released("0.0.1");
    String data = "<data name=\"certificate\" id=\"2\" type=\"varDataEncoding\"/>";
    String more = "<data name=\"more\" id=\"3\" type=\"varDataEncoding\" sinceVersion=\"2\"/>";
    String value = "<validValue name=\"VOIDED\">2</validValue>";
    check(
        schema,
        schema
            .replace(data, data + more)
            .replace(value, value + "<validValue name=\"LATER\">3</validValue>")
            .replace("version=\"1\"", "version=\"2\""));
  }
}
