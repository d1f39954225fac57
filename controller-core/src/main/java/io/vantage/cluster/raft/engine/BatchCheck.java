package io.vantage.cluster.raft.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.vantage.cluster.raft.engine.Batch.Answer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The check of a batch from another replica, before it can enter the log. Updates that fail it are
 * left out, and answered as failed; the others of the batch go on. Thread-safe.
 */
final class BatchCheck {
  private BatchCheck() {}

  /**
   * @param log appends a command
   * @throws io.vantage.cluster.IncompatibleUpdateException if the command is no batch
   */
  static CompletableFuture<CommandResponse> pass(
      CommandRequest request,
      ReplicatedService service,
      Function<CommandRequest, CompletableFuture<CommandResponse>> log) {
    Batch batch = Batch.of(request.operation().id(), request.operation().value());
    List<Optional<String>> objections = new ArrayList<>();
    List<byte[]> sound = new ArrayList<>();
    for (byte[] update : batch.updates()) {
      Optional<String> objection = service.objection(update);
      objections.add(objection);
      if (objection.isEmpty()) {
        sound.add(update);
      }
    }
    if (sound.size() == objections.size()) {
      return log.apply(request);
    }
    byte[] rest = new Batch(batch.queue(), batch.incarnation(), batch.sequence(), sound).encode();
    PrimitiveOperation operation = PrimitiveOperation.operation(ReplicatedService.BATCH, rest);
    return log.apply(new CommandRequest(request.session(), request.sequenceNumber(), operation))
        .thenApply(response -> withObjections(response, objections));
  }

  private static CommandResponse withObjections(
      CommandResponse response, List<Optional<String>> objections) {
    if (response.status() != RaftResponse.Status.OK
        || !(Answer.decode(response.result()) instanceof Answer.Applied applied)
        || applied.results().size() == objections.size()) { // an earlier leader took them all
      return response;
    }
    Iterator<Answer.Result> sound = applied.results().iterator();
    List<Answer.Result> results =
        objections.stream()
            .map(why -> why.map(it -> new Answer.Result(false, it.getBytes(UTF_8))))
            .map(refused -> refused.orElseGet(sound::next))
            .toList();
    return new CommandResponse(
        response.status(),
        null,
        response.index(),
        response.eventIndex(),
        Answer.encode(new Answer.Applied(applied.index(), results)),
        response.lastSequenceNumber());
  }
}
