package io.meshpay.simulator;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Loads a separate copy of the production classes with every {@link InjectedBug} patched into the
 * bytecode, so production code needs no test switches. A patch takes effect only while {@link
 * InjectedBugSearch} searches for its bug. One copy serves all bugs, because compiling a copy takes
 * longer than most searches.
 */
final class BugInjectingClassLoader extends ClassLoader {
  private static final String OURS = "io.meshpay.";
  private static final String SABOTAGE = BuggyReplacements.class.getName();
  private static final ClassDesc SEARCH = ClassDesc.of(InjectedBugSearch.class.getName());
  private static final MethodTypeDesc IS_ACTIVE = MethodTypeDesc.ofDescriptor("(I)Z");

  private record Injection(InjectedBug bug, InjectedBug.Patch patch) {}

  private final List<Injection> injections =
      Arrays.stream(InjectedBug.values())
          .flatMap(bug -> bug.patches.stream().map(patch -> new Injection(bug, patch)))
          .toList();
  private final Set<Injection> applied = ConcurrentHashMap.newKeySet();

  BugInjectingClassLoader() {
    super(BugInjectingClassLoader.class.getClassLoader());
  }

  /** Returns the bug's patches that have matched no call in the classes loaded so far. */
  List<InjectedBug.Patch> unapplied(InjectedBug bug) {
    return bug.patches.stream()
        .filter(each -> !applied.contains(new Injection(bug, each)))
        .toList();
  }

  @Override
  protected Class<?> loadClass(String name, boolean isToResolve) throws ClassNotFoundException {
    if (!name.startsWith(OURS)) {
      return super.loadClass(name, isToResolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : define(name);
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = file.readAllBytes();
      // A cheap filter, which avoids transforming most classes.
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      List<Injection> patches =
          injections.stream()
              .filter(each -> each.patch().caller().isEmpty() || name.equals(each.patch().caller()))
              .filter(each -> text.contains(each.patch().owner().replace('.', '/')))
              .toList();
      byte[] defined = name.equals(SABOTAGE) || patches.isEmpty() ? bytes : change(bytes, patches);
      return defineClass(name, defined, 0, defined.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] change(byte[] bytes, List<Injection> patches) {
    ClassFile classes =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(getParent())));
    return classes.transformClass(
        classes.parse(bytes),
        ClassTransform.transformingMethodBodies((code, element) -> change(code, element, patches)));
  }

  private void change(CodeBuilder code, CodeElement element, List<Injection> patches) {
    if (!(element instanceof InvokeInstruction call) || call.opcode() == Opcode.INVOKESTATIC) {
      code.with(element);
      return;
    }
    Label end = code.newLabel();
    for (Injection injection : patches) {
      InjectedBug.Patch patch = injection.patch();
      if (call.name().equalsString(patch.method())
          && call.owner().asInternalName().replace('/', '.').equals(patch.owner())) {
        MethodTypeDesc instead = instead(patch.replacement(), call.typeSymbol());
        if (instead != null) {
          applied.add(injection);
          Label inactive = code.newLabel();
          code.loadConstant(injection.bug().ordinal())
              .invokestatic(SEARCH, "isActive", IS_ACTIVE)
              .ifeq(inactive)
              .invokestatic(ClassDesc.of(SABOTAGE), patch.replacement(), instead)
              .goto_(end)
              .labelBinding(inactive);
        }
      }
    }
    code.with(call).labelBinding(end);
  }

  /**
   * Returns the type of the overload that takes the receiver and the call's arguments, or null if
   * there is none.
   */
  private static @Nullable MethodTypeDesc instead(String name, MethodTypeDesc called) {
    return Arrays.stream(BuggyReplacements.class.getMethods())
        .filter(method -> method.getName().equals(name))
        .map(BugInjectingClassLoader::describe)
        .filter(instead -> isFor(instead, called))
        .findFirst()
        .orElse(null);
  }

  private static MethodTypeDesc describe(Method method) {
    return MethodTypeDesc.of(
        method.getReturnType().describeConstable().orElseThrow(),
        Arrays.stream(method.getParameterTypes())
            .map(type -> type.describeConstable().orElseThrow())
            .toList());
  }

  private static boolean isFor(MethodTypeDesc instead, MethodTypeDesc called) {
    if (instead.parameterCount() != called.parameterCount() + 1
        || !instead.returnType().equals(called.returnType())) {
      return false;
    }
    for (int i = 0; i < called.parameterCount(); i++) {
      ClassDesc parameter = instead.parameterType(i + 1);
      boolean isAnything =
          parameter.equals(ClassDesc.of("java.lang.Object"))
              && !called.parameterType(i).isPrimitive();
      if (!isAnything && !parameter.equals(called.parameterType(i))) {
        return false;
      }
    }
    return true;
  }
}
