package io.meshpay.testing;

/**
 * The switch {@code -Dmeshpay.long=true}. It adds repetitions, size and further modes. Every kind
 * of check belongs in the default run.
 */
public final class LongRun {
  public static final boolean IS_ON = Boolean.getBoolean("meshpay.long");

  private LongRun() {}

  public static <T> T pick(T byDefault, T inLongRun) {
    return IS_ON ? inLongRun : byDefault;
  }
}
