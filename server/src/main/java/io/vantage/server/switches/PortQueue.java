package io.vantage.server.switches;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An output queue of a port. Rates are in kbit/s, and 0 means that the rate is not set.
 *
 * @param minKbps the rate that the queue is guaranteed even if the port is congested
 * @param maxKbps the maximum rate of the queue
 * @param portKbps the total rate that all queues of the port share. The default is the speed of the
 *     port.
 */
public record PortQueue(int port, int id, long minKbps, long maxKbps, long portKbps) {
  private static final Pattern TEXT =
      Pattern.compile(
          "id=(\\d{1,5})(?: min-kbps=(\\d{1,8}))?(?: max-kbps=(\\d{1,8}))?(?: port-kbps=(\\d{1,8}))?");

  /** Returns the stored form of a port's queues, such as {@code id=0, id=7 max-kbps=5000}. */
  public static String text(List<PortQueue> queues) {
    return queues.stream()
        .map(queue ->
            "id="
                + queue.id
                + rate("min", queue.minKbps)
                + rate("max", queue.maxKbps)
                + rate("port", queue.portKbps))
        .collect(Collectors.joining(", "));
  }

  private static String rate(String name, long kbps) {
    return kbps == 0 ? "" : " " + name + "-kbps=" + kbps;
  }

  /**
   * Reads the result of {@link #text}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static List<PortQueue> parseAll(int port, String text) {
    List<PortQueue> queues = new ArrayList<>();
    for (String item : Splitter.on(',').trimResults().omitEmptyStrings().split(text)) {
      Matcher parts = TEXT.matcher(item);
      checkArgument(
          parts.matches(),
          "'%s' must be like 'id=7 min-kbps=100 max-kbps=5000 port-kbps=10000', in this order. The rates are optional",
          item);
      int id = Integer.parseInt(parts.group(1));
      checkArgument(
          queues.stream().noneMatch(other -> other.id == id), "queue %s is given twice", id);
      queues.add(new PortQueue(port, id, kbps(parts, 2), kbps(parts, 3), kbps(parts, 4)));
    }
    return normalized(queues, queues.stream().mapToLong(PortQueue::portKbps).max().orElse(0));
  }

  private static long kbps(Matcher parts, int group) {
    return parts.group(group) == null ? 0 : Long.parseLong(parts.group(group));
  }

  /**
   * Returns the queues of a port with this one added or replaced. The total rate of the port
   * changes only if this queue specifies one.
   */
  public List<PortQueue> addTo(List<PortQueue> others) {
    return normalized(
        Stream.concat(others.stream().filter(other -> other.id != id), Stream.of(this)).toList(),
        portKbps > 0 || others.isEmpty() ? portKbps : others.getFirst().portKbps);
  }

  private static List<PortQueue> normalized(List<PortQueue> queues, long portKbps) {
    return queues.stream()
        .map(queue -> new PortQueue(queue.port, queue.id, queue.minKbps, queue.maxKbps, portKbps))
        .sorted(Comparator.comparingInt(PortQueue::id))
        .toList();
  }
}
