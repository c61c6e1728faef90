package io.meshpay.simulator.crowd;

/** How the people of a crowd reach the authorities. */
enum Paying {
  /** They hand payments on to whom they meet, as {@code meshpay carry} does. */
  CARRY,
  /** By the mesh's paths, as {@code wallet pay} does on a radio. */
  THRIFTY,
  /** The same with {@code --thrift off --udp}. */
  DIRECT
}
