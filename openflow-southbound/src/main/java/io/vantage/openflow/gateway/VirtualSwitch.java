package io.vantage.openflow.gateway;

import io.vantage.model.SwitchInfo;
import io.vantage.openflow.flow.FlowProgrammer;
import io.vantage.openflow.session.SwitchContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A switch as external controllers see it. It executes their batches while this replica is the
 * master, one batch at a time. Confined to the switch's event loop, except for {@link #execute}.
 */
public final class VirtualSwitch {
  private final SwitchContext context;
  private final SwitchInfo sw;
  private final FlowProgrammer programmer;
  private Optional<Execution> latest = Optional.empty();

  private record Execution(
      String app, long session, long number, CompletableFuture<Gateway.Answer> answer) {}

  public VirtualSwitch(SwitchContext context, SwitchInfo sw, FlowProgrammer programmer) {
    this.context = context;
    this.sw = sw;
    this.programmer = programmer;
  }

  /** Executes a batch, or returns the earlier answer if the batch is repeated. Thread-safe. */
  CompletableFuture<Gateway.Answer> execute(Gateway.Batch batch) {
    return CompletableFuture.completedFuture(batch)
        .thenComposeAsync(this::executeOnce, context.channel().eventLoop());
  }

  private CompletableFuture<Gateway.Answer> executeOnce(Gateway.Batch batch) {
    Optional<Execution> sameSession =
        latest.filter(each -> each.session == batch.session() && each.app.equals(batch.app()));
    if (sameSession.filter(each -> each.number == batch.number()).isPresent()) {
      return sameSession.get().answer;
    }
    boolean isOutdated = sameSession.filter(each -> each.number > batch.number()).isPresent();
    if (!context.isMaster()
        || isOutdated
        || latest.filter(each -> !each.answer.isDone()).isPresent()) {
      return Gateway.noMaster();
    }
    CompletableFuture<Gateway.Answer> answer =
        new BatchRun(
                context,
                new OwnEntries(batch.app(), sw, context.network().view()),
                programmer,
                batch)
            .run();
    latest = Optional.of(new Execution(batch.app(), batch.session(), batch.number(), answer));
    return answer;
  }
}
