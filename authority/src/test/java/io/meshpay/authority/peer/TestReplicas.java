package io.meshpay.authority.peer;

/** A {@link ReplicaCheck} of four members whose confirmations the test controls. */
public final class TestReplicas {
  final Neighbourhood around = new Neighbourhood();
  public final ReplicaCheck check = new ReplicaCheck(4, around, () -> 1);

  public void confirm(int authority, long position) {
    check.confirm(authority, position);
  }
}
