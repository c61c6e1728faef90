package io.meshpay.authority.audit;

import io.vertx.core.json.JsonObject;

/** The summary of an epoch that passed the audit. */
interface EpochReport {
  /** Returns a human-readable summary. */
  String describe();

  JsonObject toJson();
}
