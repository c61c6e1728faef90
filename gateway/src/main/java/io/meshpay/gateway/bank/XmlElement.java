package io.meshpay.gateway.bank;

import io.meshpay.gateway.document.SafeXml;
import io.meshpay.protocol.text.SavedText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * An XML element and its children. Namespace prefixes are dropped, because each bank chooses its
 * own.
 *
 * @param text the element's direct text content
 * @param currency the {@code Ccy} attribute, the only attribute in ISO 20022 messages; empty if
 *     absent
 */
record XmlElement(String name, String text, String currency, List<XmlElement> children) {
  /** The nesting limit, which no valid message reaches. */
  private static final int DEPTH_MAX = 50;

  /** The elements in memory at once. A batch of 100,000 payments may be one entry. */
  private static final int ELEMENTS_MAX = 3_000_000;

  /** The longest text of ISO 20022 has 2,048. */
  private static final int TEXT_CHARS_MAX = 100_000;

  /** Reads the element whose start tag the reader is positioned at, up to its end tag. */
  static XmlElement read(XMLStreamReader in) throws XMLStreamException {
    return read(in, _ -> true);
  }

  /** Like {@link #read(XMLStreamReader)}, but shows each child to a test that may drop it. */
  static XmlElement read(XMLStreamReader in, Predicate<XmlElement> keeps)
      throws XMLStreamException {
    return new TreeReader(in).read(0, keeps);
  }

  private static final class TreeReader {
    private final XMLStreamReader in;
    private int elements;

    TreeReader(XMLStreamReader in) {
      this.in = in;
    }

    XmlElement read(int depth, Predicate<XmlElement> keeps) throws XMLStreamException {
      if (depth > DEPTH_MAX) {
        throw new IllegalArgumentException("its elements are nested too deeply");
      }
      if (++elements > ELEMENTS_MAX) {
        throw new IllegalArgumentException(
            "an entry has more than %,d XML elements; ask the bank to book its payments separately"
                .formatted(ELEMENTS_MAX));
      }
      String name = in.getLocalName();
      String currency = in.getAttributeValue(null, "Ccy");
      StringBuilder text = new StringBuilder();
      List<XmlElement> children = new ArrayList<>();
      for (int event = SafeXml.next(in);
          event != XMLStreamReader.END_ELEMENT;
          event = SafeXml.next(in)) {
        if (event == XMLStreamReader.START_ELEMENT) {
          int before = elements;
          XmlElement child = read(depth + 1, _ -> true);
          if (keeps.test(child)) {
            children.add(child);
          } else {
            elements = before;
          }
        } else if (event == XMLStreamReader.CHARACTERS || event == XMLStreamReader.CDATA) {
          text.append(in.getText());
        }
      }
      String value = text.toString().strip();
      if (value.length() > TEXT_CHARS_MAX) {
        throw new IllegalArgumentException(
            "line %d: <%s> is longer than %,d characters; download the file again"
                .formatted(in.getLocation().getLineNumber(), name, TEXT_CHARS_MAX));
      }
      return new XmlElement(name, value, currency == null ? "" : currency, List.copyOf(children));
    }
  }

  /** Appends the element in a form that does not depend on layout, prefixes or encoding. */
  void appendContents(StringBuilder out) {
    out.append('<').append(name).append(currency).append('>').append(SavedText.withoutGaps(text));
    children.forEach(each -> each.appendContents(out));
  }

  /** Returns all descendants that match a path such as {@code NtryDtls/TxDtls}. */
  List<XmlElement> all(String path) {
    List<XmlElement> found = new ArrayList<>();
    collect(path, 0, found);
    return found;
  }

  /** Each entry is searched for dozens of paths, so this allocates nothing. */
  private void collect(String path, int from, List<XmlElement> found) {
    for (XmlElement child : children) {
      int end = from + child.name.length();
      if (path.startsWith(child.name, from)) {
        if (end == path.length()) {
          found.add(child);
        } else if (path.charAt(end) == '/') {
          child.collect(path, end + 1, found);
        }
      }
    }
  }

  /** Returns the first non-empty text at any of the paths; empty if there is none. */
  String text(String... paths) {
    return Stream.of(paths)
        .flatMap(path -> all(path).stream())
        .map(XmlElement::text)
        .filter(each -> !each.isEmpty())
        .findFirst()
        .orElse("");
  }
}
