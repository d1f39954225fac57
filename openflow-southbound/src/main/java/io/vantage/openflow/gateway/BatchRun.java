package io.vantage.openflow.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.vantage.model.Action;
import io.vantage.model.DesiredKey;
import io.vantage.model.Field;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.MatchField;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommands;
import io.vantage.openflow.flow.FlowProgrammer;
import io.vantage.openflow.protocol.Commands;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.FlowCommand;
import io.vantage.openflow.protocol.FlowSelector;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Executes one batch of an external controller, step by step. A step begins only when the switch
 * has confirmed the previous one, so a packet-out or a barrier never overtakes a rule. Confined to
 * the switch's event loop.
 *
 * <p>Neighbouring messages share a step if their order cannot matter. So a thousand new rules need
 * one commit.
 */
final class BatchRun {
  /** The batch ends early when its replies are this long. */
  private static final int MAX_REPLY_BYTES = 1 << 20;

  private static final int MAX_PROBLEMS = 20;

  private final SwitchContext context;
  private final OwnEntries own;
  private final FlowProgrammer programmer;
  private final boolean isRetry;
  private final OpenFlowVersion version;
  private final List<Request> requests;
  private final ByteBuf replies = Unpooled.buffer();
  private final Set<String> problems = new LinkedHashSet<>();
  private int done;

  /** The length of the replies to the messages that are done. */
  private int doneBytes;

  /** How a message is executed. Neighbouring messages of the first three kinds share a step. */
  private enum Step {
    FORWARD,
    ADD,
    DELETE,
    CHANGE,
    READ_RULES,
    REFUSE
  }

  /**
   * A message of the controller.
   *
   * @param change computes its effect when its turn has come, or throws the reason for its refusal
   */
  private record Request(
      ByteBuf message, Step step, Supplier<Change> change, Optional<FlowCommand> flowMod) {
    Request(ByteBuf message, Step step) {
      this(
          message,
          step,
          () -> {
            throw new IllegalStateException(step + " changes nothing");
          },
          Optional.empty());
    }
  }

  BatchRun(SwitchContext context, OwnEntries own, FlowProgrammer programmer, Gateway.Batch batch) {
    this.context = context;
    this.own = own;
    this.programmer = programmer;
    this.isRetry = batch.isRetry();
    this.version = own.sw().version();
    this.requests =
        MessageType.split(Unpooled.wrappedBuffer(batch.messages())).stream()
            .map(this::parse)
            .toList();
  }

  private Request parse(ByteBuf message) {
    try {
      if (MessageType.version(message) != version.wire()) {
        throw new RefusedMessageException(
            "OFPBRC_BAD_VERSION", "the switch speaks OpenFlow " + version);
      }
      return switch (MessageType.of(message)) {
        case MessageType.PACKET_OUT,
            MessageType.PORT_MOD,
            MessageType.BARRIER_REQUEST,
            MessageType.FEATURES_REQUEST,
            MessageType.QUEUE_GET_CONFIG_REQUEST ->
            new Request(message, Step.FORWARD);
        case MessageType.FLOW_MOD -> parseFlowMod(message);
        case MessageType.GROUP_MOD -> {
          var mod =
              (SwitchMessage.GroupMod)
                  RefusedMessageException.decode(
                      "OFPGMFC_BAD_BUCKET", () -> Commands.read(message, own.sw().id()));
          yield new Request(
              message, Step.CHANGE, () -> Change.of(mod, own, isRetry), Optional.empty());
        }
        case MessageType.METER_MOD -> {
          var mod =
              (SwitchMessage.MeterMod)
                  RefusedMessageException.decode(
                      "OFPMMFC_BAD_BAND", () -> Commands.read(message, own.sw().id()));
          yield new Request(
              message, Step.CHANGE, () -> Change.of(mod, own, isRetry), Optional.empty());
        }
        case MessageType.MULTIPART_REQUEST -> parseMultipart(message);
        case MessageType.EXPERIMENTER ->
            throw new RefusedMessageException(
                "OFPBRC_BAD_EXPERIMENTER",
                "Vantage does not support experimenter messages, such as bundles");
        default ->
            throw new RefusedMessageException(
                "OFPBRC_BAD_TYPE", "Vantage does not support this type");
      };
    } catch (RefusedMessageException e) {
      return new Request(
          message,
          Step.REFUSE,
          () -> {
            throw e;
          },
          Optional.empty());
    }
  }

  private Request parseFlowMod(ByteBuf message) {
    RefusedMessageException.decode("OFPBMC_BAD_FIELD", () -> FlowCommand.matchOf(message));
    FlowCommand command =
        RefusedMessageException.decode(
            "OFPBAC_BAD_TYPE", () -> FlowCommand.read(message, own.sw().id()));
    boolean onlyAdds = command.kind() == FlowCommand.Kind.ADD && !command.checksOverlap();
    return new Request(
        message,
        onlyAdds ? Step.ADD : command.kind().deletes() ? Step.DELETE : Step.CHANGE,
        () -> Change.of(command, own),
        Optional.of(command));
  }

  private static Request parseMultipart(ByteBuf message) {
    int type = RefusedMessageException.decode("OFPBRC_BAD_LEN", () -> MultipartType.of(message));
    if (type == MultipartType.FLOWS.number() || type == MultipartType.AGGREGATE.number()) {
      RefusedMessageException.decode("OFPBMC_BAD_FIELD", () -> FlowSelector.ofRequest(message));
      return new Request(message, Step.READ_RULES);
    } else if (!ReplyFilter.canForward(message)) {
      throw new RefusedMessageException(
          "OFPBRC_BAD_MULTIPART",
          "Vantage does not support this multipart request of type " + type);
    }
    return new Request(message, Step.FORWARD);
  }

  /**
   * Returns a future that never fails. If the mastership ends or a commit fails, the answer covers
   * only the messages before that step.
   */
  CompletableFuture<Gateway.Answer> run() {
    Optional<FlowRule> entrance = own.tables().entrance(own.sw(), own.app());
    Optional<FlowRule> existing =
        entrance
            .flatMap(rule -> own.view().flow(rule.key()))
            .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
            .map(FlowEntry::rule);
    Optional<String> rival =
        existing.map(FlowRule::owner).filter(owner -> !owner.equals(own.app()));
    if (rival.isPresent()) {
      return completedFuture(answer(rival));
    }
    CompletableFuture<?> entered =
        existing.equals(entrance)
            ? completedFuture(null)
            : programmer.commitAndConfirm(NetworkCommands.addFlows(entrance.stream().toList()));
    return entered
        .thenCompose(unused -> remainingSteps())
        .handle((unused, failure) -> answer(Optional.empty()));
  }

  private Gateway.Answer answer(Optional<String> rival) {
    return new Gateway.Answer(
        new Gateway.Progress(done, problems.stream().limit(MAX_PROBLEMS).toList(), rival),
        ByteBufUtil.getBytes(replies, 0, doneBytes));
  }

  private CompletableFuture<Void> remainingSteps() {
    if (done == requests.size() || !context.isMaster() || doneBytes > MAX_REPLY_BYTES) {
      return completedFuture(null);
    }
    Step step = requests.get(done).step;
    Set<FlowKey> added =
        new HashSet<>(); // The switch may accept only one of two rules with the same key.
    Predicate<Request> joins =
        each ->
            each.step == step
                && (step != Step.ADD || added.add(each.flowMod.orElseThrow().rule().key()));
    int count =
        step.compareTo(Step.DELETE) > 0
            ? 1
            : (int) requests.subList(done, requests.size()).stream().takeWhile(joins).count();
    List<Request> members = requests.subList(done, done + count);
    CompletableFuture<Void> executed =
        switch (step) {
          case FORWARD -> forward(members);
          case READ_RULES -> readRules(members.get(0).message);
          default -> change(members);
        };
    return executed
        .exceptionallyCompose(failure -> refuseIfPermanent(members, failure))
        .thenComposeAsync(
            unused -> {
              done += count;
              doneBytes = replies.readableBytes();
              return remainingSteps();
            },
            context.channel().eventLoop());
  }

  /**
   * Answers with errors if another attempt would fail too, for example because a rule is too long
   * for the log.
   */
  private CompletableFuture<Void> refuseIfPermanent(List<Request> members, Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    if (!(cause instanceof CommandRejectedException || cause instanceof IllegalArgumentException)) {
      return CompletableFuture.failedFuture(failure);
    }
    members.forEach(
        each ->
            refuse(each.message, new RefusedMessageException("OFPBRC_EPERM", cause.getMessage())));
    return completedFuture(null);
  }

  private void refuse(ByteBuf message, RefusedMessageException refusal) {
    SwitchError error = Errors.named(version, refusal.code);
    Errors.write(error, message, replies);
    problems.add(
        "a message of type %d gets the error %s: %s"
            .formatted(
                message.getUnsignedByte(MessageType.TYPE_INDEX),
                error.text(),
                refusal.getMessage()));
  }

  private CompletableFuture<Void> forward(List<Request> members) {
    return context
        .channel()
        .exchange(members.stream().map(each -> ByteBufUtil.getBytes(each.message)).toList())
        .thenAccept(
            answers -> {
              for (ByteBuf answer : Lists.transform(answers, Unpooled::wrappedBuffer)) {
                if (MessageType.of(answer) == MessageType.ERROR
                    && Errors.read(answer, version).kind() == SwitchError.Kind.IS_SLAVE) {
                  throw new SwitchGoneException("the switch has another master");
                }
                ReplyFilter.write(answer, own, replies);
              }
            });
  }

  /**
   * Answers with the stored rules, which have the controller's tables and whole cookies, and with
   * the switch's counters.
   */
  private CompletableFuture<Void> readRules(ByteBuf request) {
    FlowSelector selector = FlowSelector.ofRequest(request);
    return context
        .channel()
        .flowStatistics()
        .thenAccept(
            listed -> {
              List<FlowCounters> selected = new ArrayList<>();
              for (FlowCounters flow : Iterables.filter(listed, FlowCounters::isFullyDecoded)) {
                own.rule(flow.rule().key())
                    .map(own.tables()::toApp)
                    .filter(selector::selects)
                    .ifPresent(
                        rule ->
                            selected.add(
                                new FlowCounters(
                                    rule, flow.packets(), flow.bytes(), flow.durationMillis())));
              }
              ByteBufAllocator heap = new UnpooledByteBufAllocator(/* preferDirect= */ false);
              (MultipartType.of(request) == MultipartType.FLOWS.number()
                      ? MultipartType.FLOWS.reply(request, selected, heap)
                      : MultipartType.AGGREGATE.reply(request, List.of(selected), heap))
                  .forEach(
                      part -> {
                        replies.writeBytes(part);
                        part.release();
                      });
            });
  }

  /**
   * Commits the changes of one step. What the switch refuses is undone, because a failed message
   * must leave the switch as it was.
   */
  private CompletableFuture<Void> change(List<Request> members) {
    Map<Request, Change> changes = new LinkedHashMap<>();
    for (Request each : members) {
      try {
        changes.put(each, each.change.get());
      } catch (RefusedMessageException e) {
        refuse(each.message, e);
      }
    }
    List<FlowRule> added =
        changes.values().stream().flatMap(each -> each.added().stream()).toList();
    Map<FlowKey, FlowRule> replaced = new HashMap<>();
    added.forEach(rule -> own.rule(rule.key()).ifPresent(old -> replaced.put(old.key(), old)));
    List<NetworkCommand> commands = new ArrayList<>(NetworkCommands.addFlows(added));
    commands.addAll(
        NetworkCommands.removeFlows(
            changes.values().stream()
                .flatMap(each -> each.removed().stream())
                .map(FlowRule::key)
                .distinct()
                .toList()));
    changes.values().forEach(each -> commands.addAll(each.others()));
    return programmer
        .commitAndConfirm(commands)
        .thenCompose(
            errors -> {
              List<NetworkCommand> undo = new ArrayList<>();
              changes.forEach((request, change) -> finish(request, change, errors, undo));
              List<FlowKey> refused =
                  added.stream().map(FlowRule::key).filter(errors::containsKey).toList();
              undo.addAll(
                  NetworkCommands.addFlows(
                      refused.stream().filter(replaced::containsKey).map(replaced::get).toList()));
              undo.addAll(
                  NetworkCommands.removeFlows(
                      refused.stream().filter(key -> !replaced.containsKey(key)).toList()));
              return undo.isEmpty()
                  ? completedFuture(null)
                  : programmer.commitAndConfirm(undo).thenAccept(unused -> {});
            });
  }

  /**
   * Passes on the switch's error for a message, or releases the packet that the switch has buffered
   * for it.
   */
  private void finish(
      Request request,
      Change change,
      Map<DesiredKey, SwitchError> errors,
      List<NetworkCommand> undo) {
    int bufferId = request.flowMod.map(FlowCommand::bufferId).orElse(PacketIn.NO_BUFFER);
    Optional<SwitchError> error =
        (change.undo().isEmpty()
                ? change.added().stream()
                    .map(rule -> errors.get(rule.key()))
                    .filter(Objects::nonNull)
                : errors.values().stream())
            .findFirst();
    if (error.isPresent()) {
      undo.addAll(change.undo());
      if (error.get().type() < 0) {
        refuse(request.message, new RefusedMessageException("OFPBAC_BAD_TYPE", error.get().text()));
      } else {
        Errors.write(error.get(), request.message, replies);
      }
    } else if (bufferId != PacketIn.NO_BUFFER && !change.added().isEmpty()) {
      int inPort =
          change
              .added()
              .get(0)
              .match()
              .get(Field.IN_PORT)
              .map(MatchField::number)
              .orElse(PortNumbers.CONTROLLER);
      context
          .channel()
          .send(
              new SwitchMessage.PacketOut(
                  bufferId, inPort, List.of(new Action.Output(PortNumbers.TABLE)), new byte[0]));
    }
  }
}
