package io.vantage.simulator;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;
import java.time.Clock;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import sun.misc.Unsafe;

/** Transforms class files, so that they call {@link Replacements} instead of the JDK. */
final class Rewriter implements ClassFileTransformer {
  private static final String REPLACEMENTS = Type.getInternalName(Replacements.class);

  /** The only package of the simulator that is rewritten. */
  private static final String NETWORK = "io/vantage/simulator/network/";

  /** The packages that are not rewritten: the JDK itself, and tools that only observe. */
  private static final List<String> EXCLUDED =
      List.of(
          "java/",
          "javax/",
          "jdk/",
          "sun/",
          "com/sun/",
          "org/objectweb/asm/",
          "net/bytebuddy/",
          "com/esotericsoftware/minlog/",
          "org/junit/",
          "org/jacoco/",
          "org/apache/maven/");

  /** The tags of constant pool entries (JVM specification, section 4.4). */
  private static final int CONSTANT_CLASS = 7;

  private static final int CONSTANT_METHOD = 10;
  private static final int CONSTANT_INTERFACE_METHOD = 11;

  private static final String EXECUTOR = Type.getDescriptor(Executor.class);

  private static final Set<String> STAGES =
      Set.of(
          Type.getInternalName(CompletableFuture.class),
          Type.getInternalName(CompletionStage.class));

  private static final String GIVEN_CLOCK = "(" + Type.getDescriptor(Clock.class);

  /** Caches the results of {@link #supertypes}. */
  private static final Map<String, Set<String>> SUPERTYPES = new ConcurrentHashMap<>();

  private static final String IMMUTABLE_COLLECTIONS = "java.util.ImmutableCollections";

  private static final ProtectionDomain SIMULATOR = Rewriter.class.getProtectionDomain();

  private static boolean installed;

  private final Set<String> methods =
      Arrays.stream(Replacements.class.getMethods())
          .filter(method -> Modifier.isStatic(method.getModifiers()))
          .map(method -> method.getName() + Type.getMethodDescriptor(method))
          .collect(Collectors.toUnmodifiableSet());

  /** The names of the methods that have a replacement for at least one type. */
  private final Set<String> names =
      methods.stream()
          .map(method -> method.substring(0, method.indexOf('(')))
          .map(method -> method.substring(method.indexOf('_') + 1))
          .collect(Collectors.toUnmodifiableSet());

  private final Map<String, String> types = new HashMap<>();

  private Rewriter() {
    Replacements.TYPES.forEach((type, substitute) ->
        types.put(Type.getInternalName(type), Type.getInternalName(substitute)));
  }

  /** Rewrites all classes from now on, including those already loaded. */
  static synchronized void install() {
    if (installed) {
      return;
    }
    Instrumentation jvm = ByteBuddyAgent.install();
    Rewriter rewriter = new Rewriter();
    jvm.addTransformer(rewriter, true);
    fixOrderOfImmutableCollections();
    // ImmutableCollections is not changed, but retransforming it discards compiled code that has
    // the old order built in.
    Class<?>[] loaded =
        Arrays.stream(jvm.getAllLoadedClasses())
            .filter(jvm::isModifiableClass)
            .filter(type ->
                type.getName().startsWith(IMMUTABLE_COLLECTIONS) || rewriter.needsRewriting(type))
            .toArray(Class<?>[]::new);
    rewrite(jvm, loaded);
    installed = true;
  }

  /**
   * Rewrites loaded classes. It skips those whose initialisation has failed, because the JVM
   * rejects them and they cannot run anyway.
   */
  static void rewrite(Instrumentation jvm, Class<?>... loaded) {
    try {
      jvm.retransformClasses(loaded);
    } catch (UnmodifiableClassException e) {
      throw new IllegalStateException(e);
    } catch (InternalError e) {
      int half = loaded.length / 2;
      if (half > 0) {
        rewrite(jvm, Arrays.copyOfRange(loaded, 0, half));
        rewrite(jvm, Arrays.copyOfRange(loaded, half, loaded.length));
      }
    }
  }

  /**
   * Makes the iteration order of {@code Set.of} and {@code Map.of} constant. It normally differs
   * between JVMs.
   */
  @SuppressWarnings("removal") // Nothing else can change a static final field.
  private static void fixOrderOfImmutableCollections() {
    try {
      Field access = Unsafe.class.getDeclaredField("theUnsafe");
      access.setAccessible(true);
      Unsafe memory = (Unsafe) access.get(null);
      Class<?> collections = Class.forName(IMMUTABLE_COLLECTIONS);
      Field salt = collections.getDeclaredField("SALT32L");
      Field reverse = collections.getDeclaredField("REVERSE");
      memory.putLong(memory.staticFieldBase(salt), memory.staticFieldOffset(salt), 0);
      memory.putBoolean(memory.staticFieldBase(reverse), memory.staticFieldOffset(reverse), false);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JVM's ImmutableCollections is not supported", e);
    }
  }

  private static boolean isRewritten(String name, ProtectionDomain domain) {
    return EXCLUDED.stream().noneMatch(name::startsWith)
        && domain != null
        && (name.replace('.', '/').startsWith(NETWORK)
            || !SIMULATOR.getCodeSource().equals(domain.getCodeSource()));
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    if (name == null || loader == null || !isRewritten(name, domain)) {
      return null;
    }
    try {
      byte[] file = old == null ? bytes : original(loader, name, bytes);
      ClassReader reader = new ClassReader(file);
      if (!needsRewriting(reader)) {
        return old == null ? null : file;
      }
      ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
      reader.accept(new ClassRewriter(writer), 0);
      return writer.toByteArray();
    } catch (RuntimeException e) {
      // The JVM would silently continue with the unchanged class.
      new IllegalStateException("cannot rewrite " + name, e).printStackTrace();
      throw e;
    }
  }

  /**
   * Returns the class file of a loaded class, if there is one. The bytes that the JVM passes lack
   * the parameter names (JDK-8240908).
   */
  private static byte[] original(ClassLoader loader, String name, byte[] passed) {
    try (InputStream file = loader.getResourceAsStream(name + ".class")) {
      // The JVM would refuse a file without the method that the agent for coverage has added.
      boolean isInstrumented =
          new String(passed, StandardCharsets.ISO_8859_1).contains("$jacocoInit");
      return file == null || isInstrumented ? passed : file.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns whether a loaded class has to be rewritten. A class without a class file always has to.
   */
  private boolean needsRewriting(Class<?> type) {
    String name = Type.getInternalName(type);
    if (type.getClassLoader() == null || !isRewritten(name, type.getProtectionDomain())) {
      return false;
    }
    byte[] file = original(type.getClassLoader(), name, new byte[0]);
    return file.length == 0 || needsRewriting(new ClassReader(file));
  }

  /**
   * Returns whether the constant pool of a class refers to anything that {@link MethodRewriter}
   * changes. This check is much faster than rewriting, and most classes need no change.
   */
  private boolean needsRewriting(ClassReader reader) {
    char[] buffer = new char[reader.getMaxStringLength()];
    for (int i = 1; i < reader.getItemCount(); i++) {
      int item = reader.getItem(i);
      int tag =
          item == 0 ? 0 : reader.readByte(item - 1); // long and double constants take two slots
      if (tag == CONSTANT_CLASS && types.containsKey(reader.readUTF8(item, buffer))) {
        return true;
      }
      if (tag == CONSTANT_METHOD || tag == CONSTANT_INTERFACE_METHOD) {
        int nameAndType = reader.getItem(reader.readUnsignedShort(item + 2));
        String name = reader.readUTF8(nameAndType, buffer);
        String type = reader.readUTF8(nameAndType + 2, buffer);
        if (isChanged(reader.readClass(item, buffer), name, type)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isChanged(String owner, String name, String type) {
    return replacement(owner, name, type, true) != null
        || replacement(owner, name, type, false) != null
        || usesCommonPool(owner, name, type)
        || (name.equals("start") && type.equals("()V"))
        || isRefused(owner, name, type);
  }

  /** Returns the method that replaces this one, or null. */
  private Handle replacement(String owner, String name, String descriptor, boolean isStatic) {
    if (!names.contains(name)) {
      return null; // the fast path for nearly all calls
    }
    for (String type : supertypes(owner)) {
      String substituteName = type.substring(type.lastIndexOf('/') + 1) + "_" + name;
      String substitute = isStatic ? descriptor : "(L" + type + ";" + descriptor.substring(1);
      if (methods.contains(substituteName + substitute)) {
        return new Handle(Opcodes.H_INVOKESTATIC, REPLACEMENTS, substituteName, substitute, false);
      }
    }
    return null;
  }

  private static boolean usesCommonPool(String owner, String name, String type) {
    return name.endsWith("Async") && STAGES.contains(owner) && !type.contains(EXECUTOR);
  }

  private static boolean isRefused(String owner, String name, String type) {
    if (type.startsWith(GIVEN_CLOCK)) {
      return false;
    }
    for (String declaring : name.equals("<init>") ? Set.of(owner) : supertypes(owner)) {
      for (String refused : Replacements.REFUSED.getOrDefault(declaring, Set.of())) {
        if ((name + type).startsWith(refused)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns a type and, if it belongs to the JDK, its supertypes. They are needed because a call
   * names the type of the object, which may not be the type that declares the method.
   */
  private static Set<String> supertypes(String type) {
    return type.startsWith("java/")
        ? SUPERTYPES.computeIfAbsent(type, Rewriter::findSupertypes)
        : Set.of(type);
  }

  private static Set<String> findSupertypes(String type) {
    Set<String> supertypes = new LinkedHashSet<>(Set.of(type));
    try {
      addSupertypes(Class.forName(type.replace('/', '.'), false, null), supertypes);
    } catch (ClassNotFoundException e) {
      // It is in a module that the boot loader does not load, such as java.sql.
    }
    return supertypes;
  }

  private static void addSupertypes(Class<?> type, Set<String> supertypes) {
    supertypes.add(Type.getInternalName(type));
    if (type.getSuperclass() != null) {
      addSupertypes(type.getSuperclass(), supertypes);
    }
    for (Class<?> parent : type.getInterfaces()) {
      addSupertypes(parent, supertypes);
    }
  }

  private final class ClassRewriter extends ClassVisitor {
    ClassRewriter(ClassVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String type, String signature, String[] exceptions) {
      return new MethodRewriter(super.visitMethod(access, name, type, signature, exceptions));
    }
  }

  private final class MethodRewriter extends MethodVisitor {
    /**
     * The number of pending constructor calls to replace, by type. Calls of {@code super()} are not
     * replaced.
     */
    private final Map<String, Integer> pendingConstructors = new HashMap<>();

    MethodRewriter(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitTypeInsn(int code, String type) {
      String substitute = code == Opcodes.NEW ? types.get(type) : null;
      if (substitute != null) {
        pendingConstructors.merge(type, 1, Integer::sum);
      }
      super.visitTypeInsn(code, substitute == null ? type : substitute);
    }

    @Override
    public void visitMethodInsn(
        int code, String owner, String name, String type, boolean isInterface) {
      if (name.equals("<init>") && pendingConstructors.getOrDefault(owner, 0) > 0) {
        pendingConstructors.merge(owner, -1, Integer::sum);
        super.visitMethodInsn(code, types.get(owner), name, type, isInterface);
        return;
      }
      Handle substitute = replacement(owner, name, type, code == Opcodes.INVOKESTATIC);
      if (substitute != null && code != Opcodes.INVOKESPECIAL) {
        super.visitMethodInsn(
            Opcodes.INVOKESTATIC, REPLACEMENTS, substitute.getName(), substitute.getDesc(), false);
        return;
      }
      if (usesCommonPool(owner, name, type)) {
        super.visitMethodInsn(
            Opcodes.INVOKESTATIC, REPLACEMENTS, "commonPool", "()" + EXECUTOR, false);
        super.visitMethodInsn(code, owner, name, type.replace(")", EXECUTOR + ")"), isInterface);
        return;
      }
      if (code == Opcodes.INVOKEVIRTUAL && name.equals("start") && type.equals("()V")) {
        super.visitInsn(Opcodes.DUP);
        super.visitMethodInsn(
            Opcodes.INVOKESTATIC, REPLACEMENTS, "refuseThread", "(Ljava/lang/Object;)V", false);
      }
      if (isRefused(owner, name, type)) {
        refuse(owner, name);
      }
      super.visitMethodInsn(code, owner, name, type, isInterface);
    }

    private void refuse(String owner, String name) {
      super.visitLdcInsn(owner.replace('/', '.') + "." + name);
      super.visitMethodInsn(
          Opcodes.INVOKESTATIC, REPLACEMENTS, "refuse", "(Ljava/lang/String;)V", false);
    }

    /**
     * Rewrites method references. A reference to a refused method fails as soon as it is evaluated.
     */
    @Override
    public void visitInvokeDynamicInsn(
        String name, String type, Handle bootstrap, Object... arguments) {
      String captured = type;
      for (int i = 0; i < arguments.length; i++) {
        if (arguments[i] instanceof Handle handle) {
          Handle substitute = replaced(handle);
          arguments[i] = substitute;
          if (substitute.getTag() != handle.getTag() && !type.startsWith("()")) {
            // In object::method, the captured object must have the type of the first parameter.
            Type object = Type.getArgumentTypes(substitute.getDesc())[0];
            captured = Type.getMethodDescriptor(Type.getReturnType(type), object);
          }
        }
      }
      super.visitInvokeDynamicInsn(name, captured, bootstrap, arguments);
    }

    private Handle replaced(Handle handle) {
      String owner = handle.getOwner();
      String name = handle.getName();
      String type = handle.getDesc();
      if (handle.getTag() == Opcodes.H_NEWINVOKESPECIAL && types.containsKey(owner)) {
        return new Handle(handle.getTag(), types.get(owner), name, type, false);
      }
      Handle substitute = replacement(owner, name, type, handle.getTag() == Opcodes.H_INVOKESTATIC);
      if (substitute != null) {
        return substitute;
      }
      if (usesCommonPool(owner, name, type) || isRefused(owner, name, type)) {
        refuse(owner, name);
      }
      return handle;
    }
  }
}
