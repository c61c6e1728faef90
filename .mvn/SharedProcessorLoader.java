import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets all compilations in one JVM share the classes of Error Prone and NullAway. By default, javac
 * loads the processor path again for each compilation, so the JIT compiler starts from nothing 36
 * times in a build.
 *
 * <p>The option {@code -XDprocloader} names this class, and {@code .ci/run} puts it on Maven's boot
 * class path. If javac does not find it, javac uses its default loader, and the build is only
 * slower (BaseFileManager.getClassLoader in jdk.compiler).
 */
public final class SharedProcessorLoader extends ClassLoader {
  private static final Map<String, ClassLoader> BY_PATH = new ConcurrentHashMap<>();

  public SharedProcessorLoader(URL[] path, ClassLoader parent) {
    super(BY_PATH.computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
  }
}
