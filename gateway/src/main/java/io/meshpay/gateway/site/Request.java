package io.meshpay.gateway.site;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The request of a site operation. It is a record, whose name in kebab case is the operation's
 * name, in an interface with an {@link Api}. {@link SiteJson} describes its JSON.
 *
 * @param <R> the reply, which is a record too
 */
@SuppressWarnings("unused") // Operation reads the type argument.
public interface Request<R> {
  /** Names the first segment of the paths of the requests in an interface. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface Api {
    String value();
  }

  /** The operation changes nothing. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface Query {}

  /** The operation reads or pays every stall, or writes a file. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface Slow {}

  /** Web nodes and commands call the operation, but no page can reach it under its own path. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface Internal {}

  /** The reply of an operation that has nothing to report. */
  record Done() {}
}
