package io.vantage.runtime;

import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A connection that remembers what was sent, and confirms nothing; its event loop is the caller's.
 */
public record RecordingChannel(SwitchChannel channel, List<SwitchMessage> sent) {
  /** Only knows {@code execute}. */
  private static final ScheduledExecutorService AT_ONCE =
      proxy(
          ScheduledExecutorService.class,
          (proxy, method, args) -> {
            ((Runnable) args[0]).run();
            return null;
          });

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            RecordingChannel.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  public static RecordingChannel to(DatapathId dpid, OpenFlowVersion version) {
    List<SwitchMessage> sent = new CopyOnWriteArrayList<>();
    SwitchChannel channel =
        proxy(
            SwitchChannel.class,
            (proxy, method, args) ->
                switch (method.getName()) {
                  case "dpid" -> dpid;
                  case "version" -> version;
                  case "eventLoop" -> AT_ONCE;
                  case "send" -> sent.add((SwitchMessage) args[0]);
                  case "sendAndConfirm" -> {
                    ((List<?>) args[0]).forEach(message -> sent.add((SwitchMessage) message));
                    yield new CompletableFuture<>();
                  }
                  case "hashCode" -> System.identityHashCode(proxy);
                  case "equals" -> proxy == args[0];
                  default -> throw new UnsupportedOperationException(method.getName());
                });
    return new RecordingChannel(channel, sent);
  }
}
