package io.vantage.devtools.policy;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.common.collect.Lists;
import io.vantage.datapath.ControllerRoles;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.DatapathId;
import io.vantage.model.EntryCounters;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowRemoved;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import io.vantage.model.Port;
import io.vantage.model.PortCounters;
import io.vantage.model.SwitchDescription;
import io.vantage.openflow.protocol.Errors;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The emulated switch without sockets, for virtual time. It carries out one message after the
 * other, and takes its time for each rule, so that frames meet every intermediate state.
 */
final class DatapathSwitch implements Datapath.Outlet {
  private static final long ONE_WAY_NANOS = 500_000;
  private static final long EXPIRY_NANOS = 250_000_000;

  final Datapath datapath;
  private final DatapathId id;
  private final ScheduledExecutorService time;
  private final long ruleNanos;
  private final BiConsumer<Integer, Frame> wires;
  private final Runnable ruleChanged;
  private final ControllerRoles<Connection> controllers = new ControllerRoles<>();
  private final List<Connection> connections = new ArrayList<>();
  private final Deque<Job> jobs = new ArrayDeque<>();

  private record Job(long nanos, Runnable work) {}

  /**
   * @param ruleChanged called after each change of a rule without a timeout, a group or a meter
   */
  DatapathSwitch(
      int number,
      int ports,
      ScheduledExecutorService time,
      long ruleNanos,
      BiConsumer<Integer, Frame> wires,
      Runnable ruleChanged) {
    this.id = new DatapathId(number);
    this.time = time;
    this.ruleNanos = ruleNanos;
    this.wires = wires;
    this.ruleChanged = ruleChanged;
    List<Port> all =
        IntStream.rangeClosed(1, ports)
            .mapToObj(
                port ->
                    new Port(
                        id,
                        port,
                        "eth" + port,
                        new MacAddress(2L << 40 | number << 8 | port),
                        true,
                        1_000_000))
            .toList();
    this.datapath = new Datapath(id, all, System::nanoTime, this);
    time.scheduleWithFixedDelay(datapath::expire, EXPIRY_NANOS, EXPIRY_NANOS, NANOSECONDS);
  }

  void connect(SwitchListener listener, ScheduledExecutorService loop) {
    Connection connection = new Connection(listener, loop);
    connections.add(connection);
    controllers.add(connection);
    SwitchDescription description = new SwitchDescription("", "Emulated switch", "", "", "");
    loop.execute(
        () -> listener.connected(connection, description, Datapath.TABLES, datapath.ports()));
  }

  void disconnect(SwitchListener listener) {
    connections.stream()
        .filter(each -> each.listener.equals(listener))
        .forEach(each -> each.close("cut"));
  }

  @Override
  public void transmit(int port, Frame frame) {
    wires.accept(port, frame);
  }

  @Override
  public void packetIn(PacketIn packet) {
    PacketIn read =
        new PacketIn(
            id,
            packet.inPort(),
            packet.bufferId(),
            packet.reason(),
            packet.table(),
            Cookies.withoutTag(packet.cookie()),
            packet.data());
    controllers.listening().forEach(to -> to.tell(() -> to.listener.packetIn(to, read)));
  }

  @Override
  public void flowRemoved(FlowRemoved removed) {
    controllers.listening().forEach(to -> to.tell(() -> to.listener.flowRemoved(to, removed)));
  }

  private void enqueue(Job job) {
    jobs.add(job);
    if (jobs.size() == 1) {
      work();
    }
  }

  private void work() {
    time.schedule(
        () -> {
          jobs.element().work.run();
          jobs.remove();
          if (!jobs.isEmpty()) {
            work();
          }
        },
        jobs.element().nanos,
        NANOSECONDS);
  }

  private final class Connection implements SwitchChannel {
    private final SwitchListener listener;
    private final ScheduledExecutorService loop;
    private boolean open = true;

    Connection(SwitchListener listener, ScheduledExecutorService loop) {
      this.listener = listener;
      this.loop = loop;
    }

    void tell(Runnable news) {
      if (open) {
        loop.schedule(news, ONE_WAY_NANOS, NANOSECONDS);
      }
    }

    private void request(long nanos, Runnable work) {
      time.schedule(() -> enqueue(new Job(nanos, work)), ONE_WAY_NANOS, NANOSECONDS);
    }

    private <T> CompletableFuture<T> ask(Supplier<T> question) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      request(
          0,
          () -> {
            try {
              T value = question.get();
              tell(() -> answer.complete(value));
            } catch (SwitchRefusedException e) {
              tell(() -> answer.completeExceptionally(e));
            }
          });
      return answer;
    }

    private void execute(SwitchMessage message, int place, Map<Integer, SwitchError> errors) {
      boolean lasts =
          message instanceof SwitchMessage.FlowMod mod
              ? !mod.rule().hasTimeout()
              : message instanceof SwitchMessage.GroupMod
                  || message instanceof SwitchMessage.MeterMod;
      request(
          lasts ? ruleNanos : 0,
          () -> {
            try {
              if (!open || controllers.isSlave(this)) {
                throw new SwitchRefusedException(Errors.named("OFPBRC_IS_SLAVE"));
              }
              datapath.execute(message);
            } catch (SwitchRefusedException e) {
              errors.put(place, e.error());
            }
            if (lasts) {
              ruleChanged.run();
            }
          });
    }

    @Override
    public boolean send(SwitchMessage message) {
      execute(message, 0, new HashMap<>());
      return open;
    }

    @Override
    public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(
        List<SwitchMessage> messages) {
      Map<Integer, SwitchError> errors = new HashMap<>();
      for (int place = 0; place < messages.size(); place++) {
        execute(messages.get(place), place, errors);
      }
      return ask(() -> errors);
    }

    @Override
    public CompletableFuture<RoleReply> requestRole(Role role, long generation) {
      return ask(() -> controllers.change(this, new RoleReply(role, generation)));
    }

    @Override
    public CompletableFuture<List<FlowCounters>> flowStatistics() {
      return ask(datapath::flowStatistics);
    }

    @Override
    public CompletableFuture<List<PortCounters>> portStatistics() {
      return ask(datapath::portStatistics);
    }

    @Override
    public CompletableFuture<List<EntryCounters>> groupStatistics() {
      return ask(() -> List.copyOf(datapath.groups().keySet()))
          .thenApply(ids -> Lists.transform(ids, EntryCounters::unsupported));
    }

    @Override
    public CompletableFuture<List<EntryCounters>> meterStatistics() {
      return ask(() -> List.copyOf(datapath.meters().keySet()))
          .thenApply(ids -> Lists.transform(ids, EntryCounters::unsupported));
    }

    @Override
    public CompletableFuture<Duration> echo() {
      return ask(() -> Duration.ofNanos(2 * ONE_WAY_NANOS));
    }

    @Override
    public DatapathId dpid() {
      return id;
    }

    @Override
    public OpenFlowVersion version() {
      return OpenFlowVersion.OF_1_3;
    }

    @Override
    public ScheduledExecutorService eventLoop() {
      return loop;
    }

    @Override
    public boolean isCongested() {
      return false;
    }

    @Override
    public void close(String reason) {
      if (open) {
        open = false;
        controllers.remove(this);
        loop.execute(() -> listener.disconnected(this, reason));
      }
    }
  }
}
