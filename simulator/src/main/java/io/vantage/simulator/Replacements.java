package io.vantage.simulator;

import static java.util.Map.entry;

import java.io.File;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Contains the methods that simulated code calls instead of the JDK's.
 *
 * <p>A method {@code Type_name} replaces {@code Type.name}, also in the JDK's subtypes of {@code
 * Type}. For an instance method, the object is the first argument. Outside a simulation, each
 * method behaves like the one that it replaces.
 */
// The methods are named after what they replace.
public final class Replacements {
  /** Maps each type to the subclass that is instantiated in its place. */
  static final Map<Class<?>, Class<?>> TYPES =
      Map.of(
          ScheduledThreadPoolExecutor.class, SimulatedExecutor.class,
          Random.class, SimulatedRandom.class,
          SecureRandom.class, SimulatedSecureRandom.class,
          RandomAccessFile.class, SimulatedFile.class,
          // Hash codes of classes and enums differ between JVMs, so the iteration order of a hash
          // table would differ too.
          HashMap.class, LinkedHashMap.class,
          HashSet.class, LinkedHashSet.class);

  /**
   * Lists the methods that have no replacement and fail in a simulation, by their declaring type.
   * Each entry is a prefix of the method's name and descriptor. A method whose first parameter is a
   * {@code Clock} is always allowed.
   */
  static final Map<String, Set<String>> REFUSED =
      Map.ofEntries(
          entry("java/lang/Math", Set.of("random")),
          entry("java/lang/Object", Set.of("wait")),
          entry("java/lang/StrictMath", Set.of("random")),
          entry("java/lang/Thread", Set.of("join", "sleep(JI", "startVirtualThread")),
          entry("java/lang/Thread$Builder", Set.of("start")),
          entry("java/lang/management/RuntimeMXBean", Set.of("getStartTime", "getUptime")),
          entry("java/nio/file/Files", Set.of("getLastModifiedTime")),
          entry("java/nio/file/attribute/BasicFileAttributes", Set.of("creation", "last")),
          entry("java/security/SecureRandom", Set.of("generateSeed", "getInstance", "getSeed")),
          entry("java/time/Clock", Set.of("tick")),
          entry("java/time/InstantSource", Set.of("system")),
          entry("java/time/temporal/TemporalAccessor", Set.of("now")),
          entry("java/util/Arrays", Set.of("parallel")),
          entry("java/util/Calendar", Set.of("getInstance")),
          entry("java/util/Collection", Set.of("parallelStream")),
          entry("java/util/Collections", Set.of("shuffle(Ljava/util/List;)")),
          entry("java/util/Date", Set.of("<init>()")),
          entry("java/util/GregorianCalendar", Set.of("<init>()", "<init>(Ljava/util/")),
          entry("java/util/Random", Set.of("<init>()")), // called by a subclass, see TYPES
          entry("java/util/SplittableRandom", Set.of("<init>()")),
          entry("java/util/Timer", Set.of("schedule")),
          entry(
              "java/util/concurrent/BlockingQueue",
              Set.of("take", "put", "poll(J", "offer(Ljava/lang/Object;J")),
          entry("java/util/concurrent/CyclicBarrier", Set.of("await")),
          entry("java/util/concurrent/Exchanger", Set.of("exchange")),
          entry("java/util/concurrent/ExecutorService", Set.of("invokeAll", "invokeAny")),
          entry(
              "java/util/concurrent/Executors",
              Set.of(
                  "newCachedThreadPool",
                  "newThreadPerTask",
                  "newVirtualThread",
                  "newWorkStealingPool")),
          entry("java/util/concurrent/ForkJoinPool", Set.of("")),
          entry("java/util/concurrent/Phaser", Set.of("arriveAndAwait", "await")),
          entry(
              "java/util/concurrent/Semaphore", Set.of("acquire", "tryAcquire(J", "tryAcquire(IJ")),
          entry("java/util/concurrent/ThreadLocalRandom", Set.of("current")),
          entry("java/util/concurrent/ThreadPoolExecutor", Set.of("<init>")),
          entry("java/util/concurrent/TimeUnit", Set.of("timed")),
          entry("java/util/concurrent/locks/Condition", Set.of("await")),
          entry("java/util/concurrent/locks/Lock", Set.of("tryLock(J")),
          entry("java/util/concurrent/locks/LockSupport", Set.of("")),
          entry("java/util/random/RandomGenerator", Set.of("getDefault", "of(")),
          entry("java/util/random/RandomGeneratorFactory", Set.of("create()")),
          entry("java/util/stream/BaseStream", Set.of("parallel")));

  private static final long EPOCH_MILLIS = 1_700_000_000_000L;
  private static final long UPTIME_NANOS = 1_000_000_000_000L;
  private static final long USABLE_DISK_BYTES = 1L << 40;

  private Replacements() {}

  /**
   * Returns whether a static initialiser creates a calendar. That is allowed, because Jackson keeps
   * one as a template and never reads its time.
   */
  private static boolean isCalendarTemplate(String what) {
    return what.contains("GregorianCalendar")
        && StackWalker.getInstance()
            .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
  }

  /**
   * Throws a {@link NotSimulatedError} in a simulation. It is called before every method in {@link
   * #REFUSED}.
   */
  public static void refuse(String what) {
    Simulation.current()
        .filter(simulation -> !isCalendarTemplate(what))
        .ifPresent(simulation -> {
          NotSimulatedError error = new NotSimulatedError(what);
          simulation.fail(error);
          throw error;
        });
  }

  /**
   * Throws a {@link NotSimulatedError} in a simulation if the object is a thread. It is called
   * before every method named {@code start}.
   */
  public static void refuseThread(Object started) {
    if (started instanceof Thread) {
      refuse(started.getClass().getName() + ".start");
    }
  }

  // ---- time

  public static long System_nanoTime() {
    Simulation simulation = simulationOrNull();
    // A thread whose wait for the disk was put off must still measure how long its flush took.
    return simulation == null
        ? System.nanoTime()
        : UPTIME_NANOS + simulation.here().nanos() + simulation.thread().diskWaitNanos;
  }

  public static long System_currentTimeMillis() {
    return Instant_now().toEpochMilli();
  }

  public static Instant Instant_now() {
    Simulation simulation = simulationOrNull();
    return simulation == null
        ? Instant.now()
        : Instant.ofEpochMilli(EPOCH_MILLIS).plusNanos(simulation.here().wallNanos());
  }

  /**
   * Returns a clock that shows the time of the machine that reads it, regardless of where it was
   * created.
   */
  public static Clock Clock_systemUTC() {
    InstantSource simulated = Replacements::Instant_now;
    return simulated.withZone(ZoneOffset.UTC);
  }

  // ---- randomness, and other differences between JVMs

  /**
   * Returns a seed from a separate random stream for the calling class. So a class that draws a
   * number only once per JVM does not change the numbers of other classes.
   */
  static long seed() {
    Simulation simulation = simulationOrNull();
    return simulation == null ? new Random().nextLong() : simulation.here().seed(caller());
  }

  private static String caller() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .map(StackWalker.StackFrame::getClassName)
                .filter(name -> !name.startsWith("io.vantage.simulator."))
                .findFirst()
                .orElse(""));
  }

  public static UUID UUID_randomUUID() {
    return simulationOrNull() == null ? UUID.randomUUID() : new UUID(seed(), seed());
  }

  /** Hashes classes by their name, because their own hash code differs between JVMs. */
  public static int Objects_hash(Object[] values) {
    int hash = 1;
    for (Object value : values) {
      Object stable = value instanceof Class<?> type ? type.getName() : value;
      hash = 31 * hash + Objects.hashCode(stable);
    }
    return hash;
  }

  /** Returns a map with a fixed order, for the reason that {@link #TYPES} gives. */
  public static <K, V> HashMap<K, V> HashMap_newHashMap(int size) {
    return LinkedHashMap.newLinkedHashMap(size);
  }

  public static <T> HashSet<T> HashSet_newHashSet(int size) {
    return LinkedHashSet.newLinkedHashSet(size);
  }

  // ---- threads

  public static Thread Thread_currentThread() {
    Simulation simulation = simulationOrNull();
    return simulation == null ? Thread.currentThread() : simulation.thread().javaThread;
  }

  /** Returns the simulated thread ID, because real IDs depend on the other threads of the JVM. */
  public static long Thread_threadId(Thread thread) {
    Simulation simulation = simulationOrNull();
    if (simulation == null) {
      return thread.threadId();
    }
    return thread == simulation.thread().javaThread ? simulation.thread().id : 0;
  }

  public static long Thread_getId(Thread thread) {
    return Thread_threadId(thread);
  }

  public static void Thread_start(Thread thread) {
    Simulation simulation = simulationOrNull();
    if (simulation == null) {
      thread.start();
    } else {
      new SimulatedThread(simulation.here(), thread).add(thread);
    }
  }

  public static void Thread_sleep(long millis) throws InterruptedException {
    TimeUnit_sleep(TimeUnit.MILLISECONDS, millis);
  }

  public static void Thread_sleep(Duration time) throws InterruptedException {
    TimeUnit_sleep(TimeUnit.NANOSECONDS, TimeUnit.NANOSECONDS.convert(time));
  }

  public static void TimeUnit_sleep(TimeUnit unit, long time) throws InterruptedException {
    Simulation simulation = simulationOrNull();
    if (simulation == null) {
      unit.sleep(time);
    } else {
      simulation.await(() -> false, unit.toNanos(time));
    }
  }

  public static ExecutorService Executors_newSingleThreadExecutor(ThreadFactory factory) {
    return Executors_newFixedThreadPool(1, factory);
  }

  public static ExecutorService Executors_newSingleThreadExecutor() {
    return Executors_newFixedThreadPool(1);
  }

  public static ExecutorService Executors_newFixedThreadPool(int threads) {
    return Executors_newFixedThreadPool(threads, Executors.defaultThreadFactory());
  }

  public static ExecutorService Executors_newFixedThreadPool(int threads, ThreadFactory factory) {
    return simulationOrNull() == null
        ? Executors.newFixedThreadPool(threads, factory)
        : new SimulatedExecutor(threads, factory);
  }

  public static ScheduledExecutorService Executors_newScheduledThreadPool(int threads) {
    return new SimulatedExecutor(threads);
  }

  public static ScheduledExecutorService Executors_newScheduledThreadPool(
      int threads, ThreadFactory factory) {
    return new SimulatedExecutor(threads, factory);
  }

  public static ScheduledExecutorService Executors_newSingleThreadScheduledExecutor(
      ThreadFactory factory) {
    return new SimulatedExecutor(1, factory);
  }

  public static ScheduledExecutorService Executors_newSingleThreadScheduledExecutor() {
    return new SimulatedExecutor(1);
  }

  // ---- blocking calls, which let time pass

  /**
   * Advances simulated time until the condition holds, so that the real call that follows does not
   * block. Returns false on a timeout.
   */
  private static boolean await(BooleanSupplier until, long nanos) {
    return simulationOrNull() == null || simulationOrNull().await(until, nanos);
  }

  public static Object Future_get(Future<?> future)
      throws InterruptedException, ExecutionException {
    await(future::isDone, Long.MAX_VALUE);
    return future.get();
  }

  public static Object Future_get(Future<?> future, long time, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!await(future::isDone, unit.toNanos(time))) {
      throw new TimeoutException();
    }
    return future.get(time, unit);
  }

  public static Object CompletableFuture_join(CompletableFuture<?> future) {
    await(future::isDone, Long.MAX_VALUE);
    return future.join();
  }

  public static void CountDownLatch_await(CountDownLatch latch) throws InterruptedException {
    await(() -> latch.getCount() == 0, Long.MAX_VALUE);
    latch.await();
  }

  public static boolean CountDownLatch_await(CountDownLatch latch, long time, TimeUnit unit)
      throws InterruptedException {
    return await(() -> latch.getCount() == 0, unit.toNanos(time)) && latch.await(time, unit);
  }

  // ---- the JDK's own threads

  public static <T> CompletableFuture<T> CompletableFuture_orTimeout(
      CompletableFuture<T> future, long time, TimeUnit unit) {
    if (simulationOrNull() == null) {
      return future.orTimeout(time, unit);
    }
    later(time, unit, future, () -> future.completeExceptionally(new TimeoutException()));
    return future;
  }

  public static <T> CompletableFuture<T> CompletableFuture_completeOnTimeout(
      CompletableFuture<T> future, T value, long time, TimeUnit unit) {
    if (simulationOrNull() == null) {
      return future.completeOnTimeout(value, time, unit);
    }
    later(time, unit, future, () -> future.complete(value));
    return future;
  }

  public static Executor CompletableFuture_delayedExecutor(long time, TimeUnit unit) {
    return simulationOrNull() == null
        ? CompletableFuture.delayedExecutor(time, unit)
        : task -> later(time, unit, Simulation.NEVER, task);
  }

  /** Returns the executor for {@code supplyAsync}, {@code thenRunAsync} and similar methods. */
  public static Executor commonPool() {
    return simulationOrNull() == null
        ? new CompletableFuture<>().defaultExecutor()
        : Replacements::soon;
  }

  private static void soon(Runnable task) {
    later(0, TimeUnit.NANOSECONDS, Simulation.NEVER, task);
  }

  /**
   * Runs a task after a delay, unless the future is done by then. The task gets a new thread,
   * because the real common pool usually has a free one.
   */
  private static void later(long time, TimeUnit unit, Future<?> unless, Runnable task) {
    Simulation simulation = simulationOrNull();
    Machine machine = simulation.here();
    simulation.at(
        simulation.now() + unit.toNanos(time), unless, () -> machine.execute("common-pool", task));
  }

  // ---- files: a killed process loses no writes, but a power failure loses unflushed ones

  public static FileChannel FileChannel_open(Path file, OpenOption[] options) throws IOException {
    FileChannel channel = FileChannel.open(file, options);
    return simulationOrNull() == null ? channel : simulationOrNull().disk().opened(channel, file);
  }

  public static MappedByteBuffer FileChannel_map(
      FileChannel channel, FileChannel.MapMode mode, long from, long length) throws IOException {
    MappedByteBuffer buffer = channel.map(mode, from, length);
    return simulationOrNull() == null
        ? buffer
        : simulationOrNull().disk().derived(buffer, channel, from);
  }

  public static MappedByteBuffer MappedByteBuffer_force(MappedByteBuffer buffer) {
    if (simulationOrNull() == null) {
      return buffer.force();
    }
    try {
      flush(buffer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return buffer;
  }

  public static int FileChannel_write(FileChannel file, ByteBuffer bytes) throws IOException {
    if (simulationOrNull() != null) {
      simulationOrNull().disk().write(file, file.position(), bytes.remaining());
    }
    return file.write(bytes);
  }

  public static int FileChannel_write(FileChannel file, ByteBuffer bytes, long position)
      throws IOException {
    if (simulationOrNull() != null) {
      simulationOrNull().disk().write(file, position, bytes.remaining());
    }
    return file.write(bytes, position);
  }

  /** Returns the current time, so that simulated files never look old. */
  public static long File_lastModified(File file) {
    return simulationOrNull() == null ? file.lastModified() : System_currentTimeMillis();
  }

  public static long File_getUsableSpace(File directory) {
    if (simulationOrNull() == null) {
      return directory.getUsableSpace();
    }
    return simulationOrNull().disk().isFull(directory.toPath()) ? 0 : USABLE_DISK_BYTES;
  }

  public static void FileChannel_force(FileChannel file, boolean metadata) throws IOException {
    if (simulationOrNull() == null) {
      file.force(metadata);
    } else {
      flush(file);
    }
  }

  private static void flush(Object file) throws IOException {
    simulationOrNull().here().awaitDisk(simulationOrNull().thread());
    simulationOrNull().disk().flush(file);
  }

  public static void FileDescriptor_sync(FileDescriptor file) throws IOException {
    if (simulationOrNull() == null) {
      file.sync();
    } else {
      flush(file);
    }
  }

  public static Path Files_move(Path from, Path to, CopyOption[] options) throws IOException {
    Path moved = Files.move(from, to, options);
    if (simulationOrNull() != null) {
      simulationOrNull().disk().moved(from, to);
    }
    return moved;
  }

  public static void Files_delete(Path file) throws IOException {
    Files.delete(file);
    if (simulationOrNull() != null) {
      simulationOrNull().disk().deleted(file);
    }
  }

  public static boolean Files_deleteIfExists(Path file) throws IOException {
    boolean existed = Files.deleteIfExists(file);
    if (existed && simulationOrNull() != null) {
      simulationOrNull().disk().deleted(file);
    }
    return existed;
  }

  /**
   * Always grants the lock, because the JVM would not release the lock of a killed simulated
   * process.
   */
  public static FileLock FileChannel_tryLock(FileChannel file) throws IOException {
    return simulationOrNull() == null
        ? file.tryLock()
        : new FileLock(file, 0, Long.MAX_VALUE, false) {
          @Override
          public boolean isValid() {
            return true;
          }

          @Override
          public void release() {}
        };
  }

  private static Simulation simulationOrNull() {
    return Thread.currentThread() instanceof Carrier carrier ? carrier.simulation : null;
  }
}
