package io.meshpay.protocol.value;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.ByteOrder;
import java.security.DigestException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Computes the SHA-256 of short messages, which the caller writes into {@link #message()}. Reusable
 * without allocation, but not thread-safe.
 *
 * <p>A payment takes about twenty such hashes. For each, {@link MessageDigest} spends as long on
 * buffering, padding and clearing its state as the processor's SHA instructions spend on hashing.
 * This class pads the message in place (FIPS 180-4, section 5.1.1) and calls the JDK's compression
 * function directly ({@code sun.security.provider.SHA2} in OpenJDK 25). It uses {@link
 * MessageDigest} unless the JVM opens that package, as {@code .mvn/meshpay.jvmargs} does, and the
 * direct call passes a self-test.
 */
public final class Sha256 {
  private static final int BLOCK_BYTES = 64;
  private static final int WORDS = Digest.BYTES / Integer.BYTES;
  private static final int SELF_TEST_BYTES = 150;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /** A constant record, so that the JIT compiler inlines its method handle. */
  private record Internals(Constructor<?> constructor, Field state, MethodHandle compress) {}

  private static final @Nullable Internals INTERNALS = findInternals();

  /** Whether this JVM calls the compression function directly. */
  static final boolean IS_DIRECT = INTERNALS != null && passesSelfTest();

  private final byte[] message;
  private final int messageBytesMax;

  /** The JDK's implementation if it is called directly, or else a {@link MessageDigest}. */
  private final Object engine;

  private final int[] state;
  private final int[] initialState;

  /** The message length for which {@link #message} holds the padding. */
  private int paddedLength = -1;

  /** Creates an instance for messages up to the given length. */
  public Sha256(int messageBytesMax) {
    this(messageBytesMax, IS_DIRECT);
  }

  Sha256(int messageBytesMax, boolean isDirect) {
    this.messageBytesMax = messageBytesMax;
    message = new byte[paddedBytes(messageBytesMax)];
    try {
      Internals direct = isDirect ? INTERNALS : null;
      engine = direct == null ? Digest.newSha256() : direct.constructor.newInstance();
      state = direct == null ? new int[0] : (int[]) direct.state.get(engine);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create the JDK's SHA-256", e);
    }
    initialState = state.clone();
  }

  private static @Nullable Internals findInternals() {
    try {
      Class<?> type = Class.forName("sun.security.provider.SHA2$SHA256");
      Class<?> base = type.getSuperclass();
      MethodType block = MethodType.methodType(void.class, byte[].class, int.class);
      MethodHandle compress =
          MethodHandles.privateLookupIn(base, MethodHandles.lookup())
              .findVirtual(base, "implCompress", block)
              .asType(block.insertParameterTypes(0, Object.class));
      Constructor<?> constructor = type.getConstructor();
      Field state = base.getDeclaredField("state");
      constructor.setAccessible(true);
      state.setAccessible(true);
      return new Internals(constructor, state, compress);
    } catch (ReflectiveOperationException | RuntimeException unavailable) {
      return null;
    }
  }

  private static boolean passesSelfTest() {
    try {
      Sha256 direct = new Sha256(SELF_TEST_BYTES, true);
      byte[] digest = new byte[Digest.BYTES];
      direct.hash(0, digest, 0); // The next hash must not depend on this one.
      Arrays.fill(direct.message, 0, SELF_TEST_BYTES, (byte) 1);
      byte[] expected = Digest.newSha256().digest(Arrays.copyOf(direct.message, SELF_TEST_BYTES));
      direct.hash(SELF_TEST_BYTES, digest, 0);
      return Arrays.equals(expected, digest);
    } catch (RuntimeException changed) {
      return false;
    }
  }

  public int messageBytesMax() {
    return messageBytesMax;
  }

  /**
   * Returns the array for the message. Write nothing beyond the length that you pass to the next
   * {@link #hash}, which keeps the message and overwrites what follows it.
   */
  public byte[] message() {
    return message;
  }

  /** Writes the 32-byte digest of the first {@code length} bytes of {@link #message()}. */
  public void hash(int length, byte[] digest, int offset) {
    Objects.checkIndex(length, messageBytesMax + 1);
    if (engine instanceof MessageDigest library) {
      hashWith(library, length, digest, offset);
      return;
    }
    int end = paddedBytes(length);
    if (length != paddedLength) {
      pad(length, end);
    }
    System.arraycopy(initialState, 0, state, 0, WORDS);
    for (int block = 0; block < end; block += BLOCK_BYTES) {
      compress(block);
    }
    for (int word = 0; word < WORDS; word++) {
      INT.set(digest, offset + word * Integer.BYTES, state[word]);
    }
  }

  private static int paddedBytes(int length) {
    return ((length + Long.BYTES) / BLOCK_BYTES + 1) * BLOCK_BYTES;
  }

  private void pad(int length, int end) {
    message[length] = (byte) 0x80;
    Arrays.fill(message, length + 1, end, (byte) 0);
    long bits = (long) length * Byte.SIZE;
    INT.set(message, end - Long.BYTES, (int) (bits >>> Integer.SIZE));
    INT.set(message, end - Integer.BYTES, (int) bits);
    paddedLength = length;
  }

  private void compress(int block) {
    try {
      Objects.requireNonNull(INTERNALS).compress.invokeExact(engine, message, block);
    } catch (RuntimeException | Error failure) {
      throw failure;
    } catch (Throwable failure) {
      throw new IllegalStateException("the JDK's SHA-256 failed", failure);
    }
  }

  private void hashWith(MessageDigest library, int length, byte[] digest, int offset) {
    try {
      library.update(message, 0, length);
      library.digest(digest, offset, Digest.BYTES);
    } catch (DigestException e) {
      throw new IllegalStateException("cannot write the 32-byte SHA-256 digest", e);
    }
  }
}
