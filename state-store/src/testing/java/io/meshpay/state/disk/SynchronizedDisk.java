package io.meshpay.state.disk;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Wraps a simulated disk, which is not thread-safe, in a lock so that threads can share it. */
public final class SynchronizedDisk {
  private SynchronizedDisk() {}

  /** Returns a proxy that synchronizes on the disk. */
  public static Disk of(SimulatedDisk disk) {
    return synchronize(Disk.class, disk, disk);
  }

  private static <T> T synchronize(Class<T> type, T shared, Object lock) {
    Object proxy =
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              synchronized (lock) {
                try {
                  Object result = method.invoke(shared, arguments);
                  return result instanceof DiskFile file
                      ? synchronize(DiskFile.class, file, lock)
                      : result;
                } catch (InvocationTargetException failure) {
                  throw failure.getCause();
                }
              }
            });
    return type.cast(proxy);
  }
}
