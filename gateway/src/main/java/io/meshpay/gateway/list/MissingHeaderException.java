package io.meshpay.gateway.list;

/** No line of a file has the column titles of a list, so it may be another kind of file. */
public final class MissingHeaderException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  MissingHeaderException(String where, String example) {
    super(
        "no line%s is a header row; start the list with column titles such as \"%s\""
            .formatted(where, example));
  }
}
