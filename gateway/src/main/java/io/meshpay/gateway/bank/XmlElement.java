package io.meshpay.gateway.bank;

import io.meshpay.gateway.office.SafeXml;
import io.meshpay.protocol.text.SavedText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * A part of a document, without prefixes: banks choose their own.
 *
 * @param text what stands in it directly
 * @param currency the only attribute that messages of ISO 20022 have; empty if it isn't there
 */
record XmlElement(String name, String text, String currency, List<XmlElement> children) {
  /** Deeper than any message. */
  private static final int DEPTH_MAX = 50;

  /** Reads the element that has just begun, to its end. */
  static XmlElement read(XMLStreamReader in) throws XMLStreamException {
    return read(in, 0);
  }

  private static XmlElement read(XMLStreamReader in, int depth) throws XMLStreamException {
    if (depth > DEPTH_MAX) {
      throw new IllegalArgumentException("its elements are nested too deeply");
    }
    String name = in.getLocalName();
    String currency = in.getAttributeValue(null, "Ccy");
    StringBuilder text = new StringBuilder();
    List<XmlElement> children = new ArrayList<>();
    for (int event = SafeXml.next(in);
        event != XMLStreamReader.END_ELEMENT;
        event = SafeXml.next(in)) {
      if (event == XMLStreamReader.START_ELEMENT) {
        children.add(read(in, depth + 1));
      } else if (event == XMLStreamReader.CHARACTERS || event == XMLStreamReader.CDATA) {
        text.append(in.getText());
      }
    }
    return new XmlElement(
        name, text.toString().strip(), currency == null ? "" : currency, children);
  }

  /** Appends the element in a form that does not depend on layout, prefixes or encoding. */
  void appendContents(StringBuilder out) {
    out.append('<').append(name).append(currency).append('>').append(SavedText.withoutGaps(text));
    children.forEach(each -> each.appendContents(out));
  }

  /** All elements that a path such as {@code NtryDtls/TxDtls} leads to. */
  List<XmlElement> all(String path) {
    Stream<XmlElement> found = Stream.of(this);
    for (String step : path.split("/")) {
      found = found.flatMap(each -> each.children.stream()).filter(each -> each.name.equals(step));
    }
    return found.toList();
  }

  /** The text at the first of the paths where there is some; empty if there is none. */
  String text(String... paths) {
    return Stream.of(paths)
        .flatMap(path -> all(path).stream())
        .map(XmlElement::text)
        .filter(each -> !each.isEmpty())
        .findFirst()
        .orElse("");
  }
}
