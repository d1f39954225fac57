package io.vantage.northbound;

import io.vantage.network.FactStore;
import io.vantage.network.NetworkEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps all facts of an app as a function says that they should be. A fact is a record that other
 * apps may rely on, such as the address of a gateway. They read it with {@link Facts}. Like its
 * rules, the facts of a stopped app stay.
 *
 * <p>The function runs on the app's thread, on the leader of the system partition. All methods are
 * thread-safe.
 */
public final class FactPublisher implements Recomputation {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(10);

  private final InternalContext context;
  private final CoalescingTask task;
  private final AtomicBoolean isOutdated = new AtomicBoolean();
  private volatile Optional<Supplier<Stream<? extends Record>>> desired = Optional.empty();
  private volatile boolean isCommitting;

  /**
   * Creates a publisher, which leaves the facts as they are until {@link #setDesired} is called.
   *
   * @param inputs what the facts depend on
   */
  public FactPublisher(InternalContext context, Input... inputs) {
    this.context = context;
    this.task = CoalescingTask.paced(context, Duration.ZERO, this::publish);
    context.every(CHECK_INTERVAL, this::publish);
    context.every(AUDIT_INTERVAL, this::request);
    context.reportPendingWork(() -> context.leadsCluster() && (isOutdated.get() || isCommitting));
    Stream.concat(Stream.of(inputs), Stream.of(Input.events(this::changesOwnFact)))
        .forEach(input -> input.watch(context, this));
  }

  private boolean changesOwnFact(NetworkEvent event) {
    return event instanceof NetworkEvent.StateChanged changed
        && FactStore.publisherOf(changed.entry().key()).filter(context.name()::equals).isPresent();
  }

  public void setDesired(Supplier<Stream<? extends Record>> facts) {
    desired = Optional.of(facts);
    request();
  }

  @Override
  public void request() {
    isOutdated.set(true);
    task.request();
  }

  private void publish() {
    if (!context.leadsCluster()) {
      isOutdated.set(true); // If this replica takes over, it must check what it finds.
    } else if (!isCommitting && isOutdated.getAndSet(false) && desired.isPresent()) {
      CompletableFuture<Boolean> commit = context.asLeader().publish(desired.get().get().toList());
      isCommitting = true;
      var _ =
          commit.whenComplete((hasChanged, error) -> {
            isOutdated.compareAndSet(false, error != null || hasChanged);
            isCommitting = false;
            if (error == null && isOutdated.get()) {
              task.request();
            }
          });
    }
  }
}
