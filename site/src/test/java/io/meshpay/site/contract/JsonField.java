package io.meshpay.site.contract;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.SiteJson;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How {@link SiteJson} writes a component of a record. */
record JsonField(RecordComponent component) {
  static List<JsonField> allOf(Class<?> record) {
    return Stream.of(record.getRecordComponents()).map(JsonField::new).toList();
  }

  String name() {
    return component.getName();
  }

  boolean isDecimal() {
    return component.isAnnotationPresent(Decimal.class);
  }

  /** Returns whether the fields of its value take its place. */
  boolean isUnwrapped() {
    return component.getAccessor().isAnnotationPresent(JsonUnwrapped.class);
  }

  boolean mayBeAbsent() {
    return isNullable() && !mayBeNull();
  }

  boolean mayBeNull() {
    return isNullable() && component.getAccessor().isAnnotationPresent(JsonInclude.class);
  }

  private boolean isNullable() {
    return component.getAnnotatedType().isAnnotationPresent(Nullable.class);
  }
}
