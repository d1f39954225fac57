package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.apps.intent.Intents;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.cluster.tls.PeerTls;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.EntryCounters.Count;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Assignment;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AssignSwitch;
import io.vantage.network.NetworkCommand.ConnectSwitch;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkCommand.ReportFlows;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.network.NetworkCommand.UpdateLink;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.PortAlarm;
import io.vantage.network.Receipt;
import io.vantage.network.StateKey;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.ReplicatedNetwork;
import io.vantage.network.store.SwitchMoveCoordinator;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.seer.elector.Seer;
import io.vantage.seer.elector.SwitchMover;
import io.vantage.seer.measurement.RequestCounters;
import io.vantage.seer.placement.Load;
import io.vantage.server.admin.Administration;
import io.vantage.server.admin.Delays;
import io.vantage.server.admin.Health;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.admin.SwitchConnectivity;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.JsonSettings;
import io.vantage.server.backup.Backups;
import io.vantage.server.client.ApiClient;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.events.RecentEvents;
import io.vantage.server.events.Subscribers;
import io.vantage.server.security.Identity;
import io.vantage.server.security.Tokens;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.StringNode;

/** The API of one replica over the real state machine: two switches, a link, a host. */
public final class TestApi implements AutoCloseable {
  public static final DatapathId S1 = new DatapathId(1);
  public static final DatapathId S2 = new DatapathId(2);

  public static final String HIDDEN_KEY = "cluster.secret";

  private static final Predicate<String> HIDDEN =
      key -> key.equals(HIDDEN_KEY) || key.startsWith(Tokens.KEY_PREFIX);
  private static final JsonMapper JSON = new JsonMapper();

  public final FakeCluster cluster;
  public final ReplicatedNetwork network;
  final LocalView view;
  private final Seer seer;
  private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
  private final SwitchMoveCoordinator moves;
  private final Subscribers subscriptions;
  private final Identity identity;
  private final RestServer server;
  private final Dispatcher dispatcher;
  public final AppControl apps;
  private final Path jars = directory();
  private final HttpClient http = HttpClient.newHttpClient();
  private final AtomicInteger questions = new AtomicInteger();
  private volatile SwitchConnectivity connectivity =
      new SwitchConnectivity(List.of(), List.of(), Optional.empty(), Optional.empty(), false);

  /** What is on the switches, if anything. */
  final Map<DatapathId, List<FlowCounters>> onSwitches = new ConcurrentHashMap<>();

  /** The messages that the first switch has got directly. */
  public final List<Object> sent = new CopyOnWriteArrayList<>();

  /** Replicas that do not answer this one. */
  public final Set<ReplicaId> deadReplicas = ConcurrentHashMap.newKeySet();

  /** What the switches report as pending. Each request takes one item. */
  public final Queue<String> pendingWork = new ConcurrentLinkedQueue<>();

  /** Whether masters do not tell what is on their switches. */
  final AtomicBoolean silent = new AtomicBoolean();

  /** The number of requests for rules that got no response because of {@link #silent}. */
  final AtomicInteger silentRequests = new AtomicInteger();

  /** Called before each command of the API is submitted. */
  public volatile Consumer<NetworkCommand> beforeSubmit = command -> {};

  /** Whether every wait for this replica to apply a commit ends with a timeout. */
  volatile boolean isLagging;

  private volatile Health health = new Health(List.of());

  public TestApi() {
    this(2);
  }

  /** Has this many data partitions; with one, both switches are in it. */
  public TestApi(int partitions) {
    this(partitions, RecentEvents.MAX_EVENTS_PER_PARTITION, Subscribers.Limits.DEFAULTS);
  }

  /** Keeps this many events per partition. */
  TestApi(int eventsKept, Subscribers.Limits eventLimits) {
    this(2, eventsKept, eventLimits);
  }

  private TestApi(int data, int eventsKept, Subscribers.Limits eventLimits) {
    List<PartitionId> partitions = FakeCluster.partitionIds(data);
    view = new LocalView(partitions);
    RecentEvents events = new RecentEvents(eventsKept);
    view.subscribe(events);
    cluster = new FakeCluster(new ReplicaId("r1"), data, view::stateMachine);
    events.follow(cluster);
    network = new ReplicatedNetwork(cluster, view);
    moves = new SwitchMoveCoordinator(cluster, view, timers, System::nanoTime);
    connect(S1, "p1");
    connect(S2, data == 1 ? "p1" : "p2");
    Link link = new Link(new ConnectPoint(S1, 2), new ConnectPoint(S2, 1));
    submit(new UpdateLink(link));
    submit(new UpdateLink(link.reversed()));
    submit(
        new UpdateHost(
            new Host(
                MacAddress.parse("00:00:00:00:00:0a"),
                0,
                Set.of(InetAddress.getLoopbackAddress()),
                new ConnectPoint(S1, 1),
                1_000)));
    ReplicaSettings settings =
        SettingsReader.read(
            Map.of(
                "seer.strategy", "native",
                "data-directory", jars.toString(),
                "credentials", "credentials",
                "http.names", List.of("vantage.example.org"),
                "cluster.transfer-timeout", "2s",
                "openflow.port", "6600",
                "http.port", "0"),
            jars);
    seer =
        new Seer(
            cluster,
            view,
            new RequestCounters(),
            () -> new Load(0.25, 0.1, 0.5),
            settings.seer(),
            name -> apps().strategy(name, settings.seer().vantageStrategy()),
            new SwitchMover(view, dpid -> false, network::submit));
    Paths paths = new Paths(view::topology);
    dispatcher =
        new Dispatcher(
            cluster,
            network,
            paths,
            port -> true,
            new JsonSettings(),
            TimeSource.real(Clock.systemUTC()));
    dispatcher.start(List.of());
    apps =
        new AppControl(
            cluster, network, dispatcher.apps(), Set.of(), jars, Optional.of(Path.of("r1.log")));
    apps.start(CompletableFuture.completedFuture(null));
    seer.start();
    ReplicatedState state = new ReplicatedState(cluster, observed());
    subscriptions = new Subscribers(events, cluster, eventLimits);
    Backups backups =
        new Backups(
            cluster, state.network(), view, apps, Assignment.REGIONAL, "core"::equals, HIDDEN);
    identity = identity(settings);
    Administration admin =
        new Administration(
            settings, state, seer, apps, dispatcher, new TwoSwitches(), () -> health);
    server =
        new RestServer(
            settings,
            identity,
            admin,
            backups,
            subscriptions,
            dispatcher,
            new Delays(System::nanoTime),
            HIDDEN);
  }

  /** Returns a part of the API, through the client that commands use. */
  public <T> T of(Class<T> api) {
    return new ApiClient(List.of(url()), TIMEOUT).of(api);
  }

  static Identity identity(ReplicaSettings settings) {
    try {
      return new Identity(settings, new PeerTls());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the header Authorization of the administrator, which requests have by default. */
  public String authorization() {
    return "Bearer " + identity.token();
  }

  private AppControl apps() {
    return apps;
  }

  private Network observed() {
    return new Network() {
      @Override
      public NetworkView view() {
        return view;
      }

      @Override
      public CompletableFuture<Receipt> submit(NetworkCommand command) {
        beforeSubmit.accept(command);
        return network.submit(command);
      }

      @Override
      public CompletableFuture<Void> await(Receipt receipt, Duration timeout) {
        return isLagging
            ? CompletableFuture.failedFuture(new TimeoutException())
            : network.await(receipt, timeout);
      }
    };
  }

  private final class TwoSwitches extends NoSwitches {
    @Override
    public CompletableFuture<List<String>> pendingWork() {
      return completedFuture(Stream.ofNullable(pendingWork.poll()).toList());
    }

    @Override
    public SwitchConnectivity connectivity(DatapathId dpid) {
      return connectivity;
    }

    @Override
    public boolean isUnreachable(ReplicaId replica) {
      return deadReplicas.contains(replica);
    }

    @Override
    public CompletableFuture<Counters<FlowCounters>> rules(
        DatapathId dpid, List<FlowKey> only, boolean fresh) {
      silentRequests.addAndGet(silent.get() ? 1 : 0);
      return silent.get()
          ? new CompletableFuture<>()
          : completedFuture(
              new Counters<>(Instant.EPOCH, onSwitches.getOrDefault(dpid, List.of())));
    }

    /** Only the first switch is connected. It counts for ID 7, and refuses to touch port 2. */
    @Override
    public Optional<SwitchChannel> channel(DatapathId dpid) {
      InvocationHandler answers =
          (proxy, method, arguments) -> {
            if (method.getName().equals("origin")) {
              return Optional.empty();
            } else if (!method.getName().equals("sendAndConfirm")) {
              List<Count> parts = List.of(new Count(2, 200), new Count(-1, -1));
              return completedFuture(List.of(new EntryCounters(7, new Count(5, 500), parts)));
            }
            List<?> messages = (List<?>) arguments[0];
            sent.addAll(messages);
            boolean refuses =
                messages.get(0) instanceof SwitchMessage.PortMod mod && mod.port() == 2;
            return completedFuture(
                refuses
                    ? Map.of(0, new SwitchError(7, 0, "BAD_PORT", SwitchError.Kind.BAD_PORT))
                    : Map.of());
          };
      Class<?>[] type = {SwitchChannel.class};
      return Optional.of(
              (SwitchChannel) Proxy.newProxyInstance(getClass().getClassLoader(), type, answers))
          .filter(any -> dpid.equals(S1));
    }

    /** Simulates port counters: the first switch receives 1 MB between two reads. */
    @Override
    public CompletableFuture<List<PortCounters>> portCounters(DatapathId dpid) {
      if (!dpid.equals(S1)) {
        return CompletableFuture.failedFuture(new SwitchGoneException("not connected here"));
      }
      int before = questions.getAndIncrement();
      return CompletableFuture.completedFuture(
          List.of(
              new PortCounters(2, 0, 0, 0, 0, -1, -1, -1, -1),
              new PortCounters(1, before, 0, 1_000_000L * before, 0, 1, 2, 3, 4)));
    }
  }

  private static Path directory() {
    try {
      return Files.createTempDirectory("vantage-apps");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Connects a switch with two ports. */
  public void connect(DatapathId dpid, String partition) {
    submit(new AssignSwitch(dpid, new PartitionId(partition)));
    List<Port> ports = List.of(port(dpid, 1), port(dpid, 2));
    SwitchInfo description =
        new SwitchInfo(dpid, OpenFlowVersion.OF_1_3, SwitchDescription.UNKNOWN, 5, true);
    submit(new ConnectSwitch(description, ports));
  }

  private static Port port(DatapathId dpid, int number) {
    MacAddress mac = new MacAddress(dpid.value() * 256 + number);
    return new Port(dpid, number, "eth" + number, mac, true, 10_000_000);
  }

  public void submit(NetworkCommand command) {
    network.submit(command).join();
  }

  /** Raises an alarm about port 2 of the first switch. */
  public void raiseAlarm() {
    submit(
        new PortAlarm(
                PortAlarm.Kind.DAMPED,
                new ConnectPoint(S1, 2),
                "the port or its link flaps",
                1000,
                System.currentTimeMillis())
            .put(view));
  }

  /** Sets the status of a stored intent like the intents app. */
  public void setIntentStatus(String intent, IntentStatus.State state) {
    long version =
        view.state(new StateKey(Intent.OWNER, StateKey.ofMap(Intents.MAP), intent))
            .orElseThrow()
            .version();
    IntentStatus status = new IntentStatus(state, "", version, List.of());
    StateKey key = new StateKey(Intent.OWNER, StateKey.ofMap(Intents.STATUS_MAP), intent);
    PartitionId partition = view.partitionOf(key);
    submit(new PutState(partition, key, IntentCodec.encode(status), PutState.ANY_VERSION));
  }

  /** Confirms or refuses a rule like its switch. */
  public void report(FlowKey key, FlowState state, String reason) {
    long revision = network.view().flow(key).orElseThrow().revision();
    Report<FlowKey> report = new Report<>(key, revision, state, FailureCause.REJECTED, reason);
    submit(new ReportFlows(key.dpid(), List.of(report)));
  }

  /** Confirms all rules like their switches. */
  public void confirmAll() {
    var _ =
        network
            .view()
            .subscribe((partition, index, event) -> {
              if (event instanceof NetworkEvent.FlowChanged flow
                  && flow.change() == NetworkEvent.Change.PUT
                  && flow.entry().state() == FlowState.PENDING_ADD) {
                timers.execute(() -> confirm(flow.entry()));
              }
            });
  }

  private void confirm(FlowEntry entry) {
    FlowKey key = entry.rule().key();
    Report<FlowKey> report = Report.added(key, entry.revision());
    network.submit(new ReportFlows(key.dpid(), List.of(report)));
  }

  /** Returns the number of event subscribers. */
  int subscribers() {
    return subscriptions.count();
  }

  /** Sets how all switches can be reached. */
  public void reachBy(List<String> connected, List<String> lost, Optional<String> lender) {
    connectivity =
        new SwitchConnectivity(
            connected.stream().map(ReplicaId::new).toList(),
            lost.stream().map(ReplicaId::new).toList(),
            lender.map(ReplicaId::new),
            Optional.empty(),
            false);
  }

  /** Makes all switches stop answering, although they stay connected. */
  void freezeSwitches() {
    connectivity =
        new SwitchConnectivity(
            List.of(cluster.local()), List.of(), Optional.empty(), Optional.empty(), true);
  }

  public void health(String... reasons) {
    health = new Health(List.of(reasons));
  }

  public String url() {
    return "http://127.0.0.1:" + server.port();
  }

  /** Sends a request; without a body if it is empty. */
  public Answer send(String method, String path, String body) {
    return send(method, path, body, Map.of());
  }

  /** Sends a request with headers. */
  public Answer send(String method, String path, String body, Map<String, String> headers) {
    Map<String, String> all = new TreeMap<>(headers);
    if (!body.isEmpty()) {
      all.putIfAbsent("Content-Type", "application/json");
    }
    return send(method, path, body.getBytes(StandardCharsets.UTF_8), all);
  }

  /** Sends a request with a body of any media type. */
  public Answer send(String method, String path, byte[] body, String contentType) {
    return send(method, path, body, Map.of("Content-Type", contentType));
  }

  private Answer send(String method, String path, byte[] body, Map<String, String> headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url() + path))
            .timeout(TIMEOUT)
            .method(
                method,
                body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
    request.header("Authorization", authorization());
    headers.forEach(request::setHeader);
    try {
      HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
      String type = response.headers().firstValue("Content-Type").orElse("");
      JsonNode json =
          type.contains("json")
              ? JSON.readTree(response.body())
              : StringNode.valueOf(response.body());
      return new Answer(response.statusCode(), type, json, response.headers().firstValue("ETag"));
    } catch (IOException e) {
      throw new AssertionError(method + " " + path + " failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  public JsonNode get(String path) {
    Answer answer = send("GET", path, "");
    if (answer.status() != 200) {
      throw new AssertionError(path + ": " + answer);
    }
    return answer.body();
  }

  @Override
  public void close() {
    server.close();
    apps.close();
    dispatcher.close();
    seer.close();
    moves.close();
    cluster.close();
    timers.shutdownNow();
    org.assertj.core.util.Files.delete(jars.toFile());
  }

  /** A response. */
  public record Answer(int status, String type, JsonNode body, Optional<String> etag) {}
}
