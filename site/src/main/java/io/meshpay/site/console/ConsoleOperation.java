package io.meshpay.site.console;

import io.meshpay.site.api.ApiRefusal;
import tools.jackson.databind.node.ObjectNode;

/** An operation of the console that the web node answers itself. Calls may be concurrent. */
@FunctionalInterface
public interface ConsoleOperation {
  /** Any exception but {@link ApiRefusal} leaves the outcome unknown, and is answered with 503. */
  ObjectNode call(ConsoleRequest request) throws Exception;
}
