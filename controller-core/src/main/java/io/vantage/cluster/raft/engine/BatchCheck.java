package io.vantage.cluster.raft.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.vantage.cluster.raft.engine.Batch.Response;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Validates a batch from another replica before it enters the log. Invalid updates are removed from
 * the batch and reported as failed. The valid ones are appended. Thread-safe.
 */
final class BatchCheck {
  private BatchCheck() {}

  /**
   * Appends the valid updates of a batch, and returns a response that covers all of its updates.
   *
   * @param log appends a command
   * @throws io.vantage.cluster.IncompatibleUpdateException if the command is not a batch
   */
  static CompletableFuture<CommandResponse> pass(
      CommandRequest request,
      ReplicatedService service,
      Function<CommandRequest, CompletableFuture<CommandResponse>> log) {
    Batch batch = Batch.of(request.operation().id(), request.operation().value());
    List<Optional<String>> violations = new ArrayList<>();
    List<byte[]> valid = new ArrayList<>();
    for (byte[] update : batch.updates()) {
      Optional<String> violation = service.validate(update);
      violations.add(violation);
      if (violation.isEmpty()) {
        valid.add(update);
      }
    }
    if (valid.size() == violations.size()) {
      return log.apply(request);
    }
    byte[] validBatch =
        new Batch(batch.queue(), batch.incarnation(), batch.sequence(), valid).encode();
    PrimitiveOperation operation =
        PrimitiveOperation.operation(ReplicatedService.BATCH, validBatch);
    return log.apply(new CommandRequest(request.session(), request.sequenceNumber(), operation))
        .thenApply(response -> withViolations(response, violations));
  }

  private static CommandResponse withViolations(
      CommandResponse response, List<Optional<String>> violations) {
    if (response.status() != RaftResponse.Status.OK
        || !(Response.decode(response.result()) instanceof Response.Applied applied)
        || applied.results().size() == violations.size()) { // an earlier leader accepted all
      return response;
    }
    Iterator<Response.Result> valid = applied.results().iterator();
    List<Response.Result> results =
        violations.stream()
            .map(
                violationOfUpdate ->
                    violationOfUpdate.map(it -> new Response.Result(false, it.getBytes(UTF_8))))
            .map(refused -> refused.orElseGet(valid::next))
            .toList();
    return new CommandResponse(
        response.status(),
        null,
        response.index(),
        response.eventIndex(),
        Response.encode(new Response.Applied(applied.index(), results)),
        response.lastSequenceNumber());
  }
}
