package io.meshpay.simulator.crowd;

import io.meshpay.mesh.carry.CarrySettings;

/**
 * A field with people.
 *
 * @param relays how many of the people stand still, evenly over the field, and alone pass frames
 *     on; 0 if all walk and do
 * @param widthMetres of the field
 * @param heightMetres of the field
 * @param rangeMetres how far radios hear each other
 * @param paymentsPerSecond of all people together
 * @param minutes how long they pay; after that they walk on for half as long again
 * @param isTogether whether the authorities stand in the middle, or all over the field
 */
record CrowdSettings(
    int people,
    int authorities,
    int relays,
    int widthMetres,
    int heightMetres,
    int rangeMetres,
    double paymentsPerSecond,
    int minutes,
    Walking walking,
    Paying paying,
    boolean isTogether,
    CarrySettings carry,
    long seed) {
  static final int PEOPLE_MAX = 20_000;
  static final int AUTHORITIES_MAX = 40;
  static final int MINUTES_MAX = 24 * 60;
  static final int METRES_MAX = 100_000;

  CrowdSettings {
    requireIn("--people", people, 2, PEOPLE_MAX);
    requireIn("--authorities", authorities, 1, AUTHORITIES_MAX);
    requireIn("--relays", relays, 0, people);
    if (relays > 0 && paying == Paying.CARRY) {
      throw new IllegalArgumentException(
          "--relays needs --paying thrifty or direct: who carries payments uses no paths");
    }
    requireIn("--minutes", minutes, 1, MINUTES_MAX);
    requireIn("--range", rangeMetres, 1, METRES_MAX);
    requireIn("the field's width", widthMetres, 1, METRES_MAX);
    requireIn("the field's height", heightMetres, 1, METRES_MAX);
    if (!(paymentsPerSecond > 0 && paymentsPerSecond <= people)) {
      throw new IllegalArgumentException("--rate must be above 0, and at most one a person");
    }
  }

  private static void requireIn(String what, int value, int least, int most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          "%s is %d, and must be %d to %d".formatted(what, value, least, most));
    }
  }

  int nodes() {
    return authorities + people;
  }

  /** Whether a node passes on what is for others. */
  boolean isForwarding(int node) {
    return relays == 0 || (node >= authorities && node < authorities + relays);
  }
}
