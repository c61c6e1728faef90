package io.meshpay.client.flow;

/**
 * The progress of a flow.
 *
 * @param step the current step
 * @param havePower the voting power that has responded successfully
 * @param needPower the voting power required
 */
public record Progress(Step step, long havePower, long needPower) {
  /** The responses that a flow is waiting for. */
  public enum Step {
    ACCOUNT("account information"),
    /** In this step, the progress counts payments instead of voting power. */
    HISTORY("the account's history"),
    VOTES("votes"),
    GATEWAY("a gateway's receipt"),
    ACKNOWLEDGEMENTS("acknowledgements"),
    DELIVERY("delivery to all authorities"),
    NOTHING("nothing");

    private final String text;

    Step(String text) {
      this.text = text;
    }

    /** Returns a description for display. */
    public String text() {
      return text;
    }
  }

  /** Returns a one-line status for display. */
  public String describe() {
    if (step == Step.ACCOUNT && havePower >= needPower) {
      return "waiting for the authorities to agree on the account";
    }
    return "waiting for " + step.text() + ": " + havePower + " of " + needPower;
  }
}
