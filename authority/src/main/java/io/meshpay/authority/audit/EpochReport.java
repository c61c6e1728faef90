package io.meshpay.authority.audit;

import tools.jackson.databind.node.ObjectNode;

/** The summary of an epoch that passed the audit. */
interface EpochReport {
  /** Returns a human-readable summary. */
  String describe();

  ObjectNode toJson();
}
