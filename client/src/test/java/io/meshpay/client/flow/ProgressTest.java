package io.meshpay.client.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class ProgressTest {
  @Test
  void countsResponsesOnlyUntilThereIsAQuorum() {
    assertEquals(
        "waiting for account information: 2 of 3",
        new Progress(Progress.Step.ACCOUNT, 2, 3).describe());
    assertEquals(
        "waiting for the authorities to agree on the account",
        new Progress(Progress.Step.ACCOUNT, 4, 3).describe());
  }
}
