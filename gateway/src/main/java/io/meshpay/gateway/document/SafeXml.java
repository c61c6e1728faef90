package io.meshpay.gateway.document;

import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Parses untrusted XML safely. Document types (DTDs) are rejected, which rules out external
 * entities (XXE) and unbounded entity expansion.
 */
public final class SafeXml {
  private static final int HEAD_BYTES = 1_000;

  private SafeXml() {}

  /**
   * Creates a reader for a document, in the chosen encoding or else in the one that it declares.
   */
  public static XMLStreamReader reader(byte[] document, EncodingChoice encoding)
      throws XMLStreamException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    factory.setProperty(XMLInputFactory.IS_COALESCING, true);
    // The JDK counts each predefined entity against these limits, and a long document exceeds their
    // defaults. Without a document type there are no other entities.
    factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
    factory.setProperty("jdk.xml.totalEntitySizeLimit", 0);
    // A byte order mark overrides the declaration, which editors do not update.
    boolean hasMark = document.length > 0 && document[0] < 0;
    Charset charset =
        encoding.charset() != null || hasMark ? encoding.charset() : declared(factory, document);
    String text =
        new EncodingChoice(charset, encoding.hasOption())
            .decode(document, "use the file as it was downloaded");
    return factory.createXMLStreamReader(new StringReader(text.strip()));
  }

  /**
   * The parser gets no bytes: it would replace or log invalid ones, and refuse common names such as
   * "utf8" and "Cp1252".
   */
  private static Charset declared(XMLInputFactory factory, byte[] document)
      throws XMLStreamException {
    String head =
        new String(document, 0, Math.min(document.length, HEAD_BYTES), StandardCharsets.ISO_8859_1);
    String name =
        factory.createXMLStreamReader(new StringReader(head.strip())).getCharacterEncodingScheme();
    Charset charset = name == null ? StandardCharsets.UTF_8 : Charset.forName(name, null);
    if (charset == null) {
      throw new XMLStreamException("it declares an unknown encoding");
    }
    return charset;
  }

  /** Returns a parse error as a message for the user. */
  public static String describe(XMLStreamException failure) {
    int line = failure.getLocation() == null ? 0 : failure.getLocation().getLineNumber();
    String where = line > 0 ? "line " + line + ": " : "";
    // The JDK puts the position on a separate first line.
    String message = String.valueOf(failure.getMessage());
    return where + message.substring(message.lastIndexOf('\n') + 1).replaceFirst("^Message: ", "");
  }

  /**
   * Advances to the next event.
   *
   * @throws IllegalArgumentException if the event is a document type
   */
  public static int next(XMLStreamReader in) throws XMLStreamException {
    int event = in.next();
    if (event == XMLStreamReader.DTD) {
      throw new IllegalArgumentException("it has a document type (DOCTYPE), which is not allowed");
    }
    return event;
  }
}
