package io.meshpay.gateway.site;

import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What the declaration of a {@link Request} says about its operation. */
public record Operation(Class<?> request) {
  /** Returns the operations of a sealed interface. */
  public static List<Operation> allIn(Class<?> group) {
    return group.isRecord()
        ? List.of(new Operation(group))
        : Stream.of(group.getPermittedSubclasses()).flatMap(each -> allIn(each).stream()).toList();
  }

  /** Returns the first segment of the path, such as {@code till}. */
  public String api() {
    return request.getEnclosingClass().getAnnotation(Request.Api.class).value();
  }

  /** Returns the last segment of the path, such as {@code card-pay}. */
  public String name() {
    return request.getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
  }

  public String path() {
    return "/" + api() + "/" + name();
  }

  public Class<?> reply() {
    return (Class<?>)
        ((ParameterizedType) request.getGenericInterfaces()[0]).getActualTypeArguments()[0];
  }

  public boolean isQuery() {
    return request.isAnnotationPresent(Request.Query.class);
  }

  public boolean isSlow() {
    return request.isAnnotationPresent(Request.Slow.class);
  }

  public boolean isInternal() {
    return request.isAnnotationPresent(Request.Internal.class);
  }
}
