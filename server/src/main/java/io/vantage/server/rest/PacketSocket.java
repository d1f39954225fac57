package io.vantage.server.rest;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableMap;
import io.vantage.model.DatapathId;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.Spelling;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowKey;
import io.vantage.network.GatewayMode;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.Refusal;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.rules.FlowApi.FlowRequest;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.http.HttpRequest;
import io.vantage.server.http.Router;
import io.vantage.server.http.WebSocket;
import io.vantage.server.remote.RemoteApps;
import io.vantage.server.remote.Subscriber;
import io.vantage.server.remote.Subscription;
import io.vantage.server.remote.SwitchCommand;
import io.vantage.server.remote.Verdict;
import io.vantage.server.rest.PacketMessages.AnswerMessage;
import io.vantage.server.rest.PacketMessages.ClearFlowsMessage;
import io.vantage.server.rest.PacketMessages.FailureMessage;
import io.vantage.server.rest.PacketMessages.PacketOutMessage;
import io.vantage.server.rest.PacketMessages.SubscribeMessage;
import io.vantage.southbound.Cookies;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * The WebSocket connection of one remote app. The server delivers one message at a time, on a
 * thread that serves many sockets. Any thread may send. No method blocks.
 */
final class PacketSocket implements Subscriber.Outlet, WebSocket.Listener {
  private static final String PATH = Operation.PREFIX + "packets";
  private static final int MAX_MESSAGE_BYTES = 1 << 20;
  private static final int MAX_UNSENT_BYTES = 4 << 20;
  private static final int MAX_SUBSCRIPTION_BYTES = 64 << 10;
  private static final int MAX_SOCKETS = 32;
  private static final int MAX_QUOTE_LENGTH = 300;

  /** Close code (RFC 6455, section 7.4.2) that tells the app not to reconnect. */
  private static final int DO_NOT_RECONNECT = 4000;

  private static final Map<String, BiConsumer<PacketSocket, JsonNode>> HANDLERS =
      ImmutableMap.of(
          "subscribe",
          handler(SubscribeMessage.class, PacketSocket::subscribe),
          "answer",
          handler(AnswerMessage.class, PacketSocket::answer),
          "packet-out",
          handler(PacketOutMessage.class, (target, request) -> target.command(request.command())),
          "add-flow",
          handler(FlowRequest.class, PacketSocket::addFlow),
          "remove-flow",
          handler(FlowApi.FlowKeyRequest.class, PacketSocket::removeFlow),
          "failure",
          handler(
              FailureMessage.class,
              (target, request) ->
                  target.subscriber.orElseThrow().failed(request.during(), request.error())),
          "ready",
          (target, message) -> target.appliedSettings = target.sentSettings,
          "response",
          handler(PacketMessages.ResponseMessage.class, PacketSocket::respond),
          "clear-flows",
          handler(
              ClearFlowsMessage.class,
              (target, request) -> target.command(new SwitchCommand.ClearRules(request.dpid()))));

  private final ReplicatedState state;
  private final RemoteApps apps;
  private final WebSocket socket;
  private final AtomicInteger openSockets;

  private volatile Subscription subscription;
  private volatile boolean decode;
  private final Map<Long, CompletableFuture<AppRequest.Response>> requests =
      new ConcurrentHashMap<>();
  private final AtomicLong lastRequest = new AtomicLong();
  private volatile String sentSettings = "{}";
  private volatile String appliedSettings = "";
  private volatile Optional<Subscriber> subscriber = Optional.empty();

  private PacketSocket(
      ReplicatedState state, RemoteApps apps, WebSocket socket, AtomicInteger openSockets) {
    this.state = state;
    this.apps = apps;
    this.socket = socket;
    this.openSockets = openSockets;
    openSockets.incrementAndGet();
    socket.limitMessages(MAX_SUBSCRIPTION_BYTES);
  }

  static void register(Router router, ReplicatedState state, RemoteApps apps) {
    AtomicInteger open = new AtomicInteger();
    router.addWebSocket(
        PATH,
        exchange -> {
          if (open.get() >= MAX_SOCKETS) {
            throw ApiException.unavailable(MAX_SOCKETS + " WebSockets are open already");
          }
          exchange.upgrade(
              MAX_MESSAGE_BYTES, socket -> new PacketSocket(state, apps, socket, open));
        });
  }

  private static <T> BiConsumer<PacketSocket, JsonNode> handler(
      Class<T> type, BiConsumer<PacketSocket, T> code) {
    // Most replicas never serve a remote app, so they need not build these schemas at their start.
    Supplier<Function<JsonNode, T>> reader = Suppliers.memoize(() -> Json.requestReader(type));
    return (socket, json) -> code.accept(socket, reader.get().apply(json));
  }

  // ---- from the app

  @Override
  public void onBinary(byte[] message) {
    reject("messages must be text, in JSON");
  }

  @Override
  public void onText(byte[] text) {
    JsonNode json;
    try {
      json = HttpRequest.STRICT_JSON.readTree(text);
    } catch (JacksonException e) {
      reject("the message is not JSON: " + quote(e.getOriginalMessage()));
      return;
    }
    (json.isArray() ? json : List.of(json)).forEach(this::handle);
  }

  private void handle(JsonNode message) {
    String type = message.path("type").asString("");
    try {
      if (!HANDLERS.containsKey(type)) {
        throw ApiException.badRequest(
            "type", "unknown" + Spelling.hint(quote(type), HANDLERS.keySet()));
      }
      checkArgument(
          type.equals("subscribe") == subscriber.isEmpty(),
          "the first message, and only that, must have the type subscribe");
      HANDLERS.get(type).accept(this, ((ObjectNode) message).without("type"));
    } catch (ApiException | IllegalArgumentException e) {
      String field = e instanceof InvalidFieldException invalid ? invalid.field() + ": " : "";
      String problem =
          field
              + quote(
                  e instanceof ApiException invalid
                      ? invalid.messageWithoutBody()
                      : e.getMessage());
      if (subscriber.isEmpty()) {
        end(problem);
        return;
      }
      sendNotice("error", "%s: %s (in %s)".formatted(quote(type), problem, quote(message)));
      if (type.equals("answer")) {
        subscriber.get().answer(message.path("id").asLong(0), Verdict.LATE);
      }
    }
  }

  private void reject(String problem) {
    if (subscriber.isEmpty()) {
      end(problem);
    } else {
      sendNotice("error", problem);
    }
  }

  private static String quote(Object text) {
    return Ascii.truncate(Objects.toString(text), MAX_QUOTE_LENGTH, " ...");
  }

  private void subscribe(SubscribeMessage request) {
    subscription = request.subscription();
    decode = request.decode();
    checkArgument(
        (subscription.filters().isEmpty() && subscription.watched().isEmpty())
            || !GatewayMode.isOn(state.view()),
        GatewayMode.EXPLANATION);
    socket.limitMessages(MAX_MESSAGE_BYTES);
    subscriber = Optional.of(apps.subscribe(subscription, this));
  }

  private void answer(AnswerMessage request) {
    subscriber.orElseThrow().answer(request.id(), request.verdict());
  }

  private void addFlow(FlowRequest request) {
    DatapathId dpid = requireSwitch(request.dpid());
    checkArgument(
        request.cookie().value() <= Cookies.MAX_OF_APP,
        "cookie: an ephemeral rule has 24 bits for it, because Vantage reserves the others");
    command(new SwitchCommand.InstallRule(request.toRule(dpid, state.target(dpid))));
  }

  private void removeFlow(FlowApi.FlowKeyRequest request) {
    DatapathId dpid = requireSwitch(request.dpid());
    FlowKey key = request.toKey(dpid, state.target(dpid));

    command(new SwitchCommand.RemoveRule(key));
  }

  private static DatapathId requireSwitch(Optional<DatapathId> dpid) {
    return dpid.orElseThrow(() -> ApiException.badRequest("dpid", "is missing"));
  }

  private void command(SwitchCommand command) {
    state.requireKnown(command.dpid());
    subscriber.orElseThrow().send(command);
  }

  private void respond(PacketMessages.ResponseMessage response) {
    Optional.ofNullable(requests.get(response.id()))
        .ifPresent(waiting ->
            waiting.complete(new AppRequest.Response(response.status(), response.body())));
  }

  @Override
  public void onClosed(boolean isOnPurpose) {
    openSockets.decrementAndGet();
    subscriber.ifPresent(isOnPurpose ? Subscriber::finish : Subscriber::close);
    requests
        .values()
        .forEach(waiting ->
            waiting.complete(
                new AppRequest.Response(502, "the app has ended before it has answered")));
  }

  // ---- to the app

  @Override
  public void subscribed() {
    sendChangedSettings();
    sendJson(Map.of("type", "subscribed", "replica", state.cluster().local()));
  }

  @Override
  public boolean packet(long id, PacketIn packet) {
    return send(PacketMessages.packetIn(id, packet, subscription, decode));
  }

  /** Copies leave most of the send buffer to the packets that wait for the app's decision. */
  @Override
  public boolean copy(PacketIn packet) {
    return socket.unsentBytes() < MAX_UNSENT_BYTES / 4
        && send(PacketMessages.packetCopy(packet, subscription, decode));
  }

  @Override
  public void flowRemoved(FlowRemoved removed) {
    sendJson(PacketMessages.FlowRemovedMessage.of(removed));
  }

  @Override
  public void refused(Refusal refusal) {
    sendJson(
        Map.of(
            "type",
            "refused",
            "dpid",
            refusal.dpid(),
            "request",
            refusal.request(),
            "error",
            refusal.error(),
            "stored",
            refusal.isStored()));
  }

  @Override
  public void heartbeat(boolean hasStandby) {
    sendChangedSettings();
    sendJson(Map.of("type", "heartbeat", "hasStandby", hasStandby));
  }

  @Override
  public void standingBy() {
    sendJson(Map.of("type", "standby", "replica", state.cluster().local()));
  }

  @Override
  public boolean isBusy() {
    return (subscription.standby() || !subscription.defaults().equals("{}"))
        && !storedSettings().equals(appliedSettings);
  }

  private String storedSettings() {
    return state.view().configuration().getOrDefault(Apps.settingsKey(subscription.app()), "{}");
  }

  private synchronized void sendChangedSettings() {
    String settings = storedSettings();
    if (!settings.equals(sentSettings)) {
      sentSettings = settings;
      sendJson(Map.of("type", "settings", "settings", new RawValue(settings)));
    }
  }

  @Override
  public CompletableFuture<AppRequest.Response> request(AppRequest request) {
    long id = lastRequest.incrementAndGet();
    CompletableFuture<AppRequest.Response> response = new CompletableFuture<>();
    requests.put(id, response);
    sendJson(Map.of("type", "request", "id", id, "request", request));
    return response
        .orTimeout(RemoteApps.REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((done, error) -> requests.remove(id));
  }

  @Override
  public void warn(String message) {
    sendNotice("warning", message);
  }

  @Override
  public void end(String reason) {
    sendNotice("end", reason);
    socket.close(DO_NOT_RECONNECT, "");
  }

  @Override
  public void leave(String reason) {
    sendNotice("end", reason);
    socket.close(WebSocket.TRY_AGAIN_LATER, "");
  }

  private void sendNotice(String type, String message) {
    sendJson(Map.of("type", type, "message", message));
  }

  private void sendJson(Object message) {
    send(Json.write(message));
  }

  private boolean send(byte[] text) {
    if (socket.unsentBytes() > MAX_UNSENT_BYTES) {
      return false;
    }
    socket.sendText(text);
    return true;
  }
}
