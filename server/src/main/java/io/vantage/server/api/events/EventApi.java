package io.vantage.server.api.events;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Header;
import io.vantage.server.api.schema.Route;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** Streams the changes of the network. {@link Event} describes what the stream contains. */
@Description("Events as they happen.")
public interface EventApi {
  @Route(
      value = "GET events",
      produces = Route.EVENT_STREAM,
      errors = 503,
      replicated = false,
      notes =
          "An endless stream of server-sent events with the fields `event`, `data` (a"
              + " JSON object) and `id`. To resume at any replica, pass the last ID in the"
              + " header `Last-Event-ID` or in the parameter `from`.")
  @Description("Streams events as they happen")
  InputStream followEvents(
      @Description("Only events of these types, for example flow-changed,link-changed.")
          Optional<List<EventType>> types,
      @Description("Only events of this partition.") Optional<PartitionId> partition,
      @Description("Only events about the switch with this datapath ID.") Optional<DatapathId> dpid,
      @Description("ID of the last event seen.") Optional<String> from,
      @Header("Last-Event-ID")
          @Description(
              "ID of the last event seen, as browsers send it. It overrides the parameter 'from'.")
          Optional<String> last);
}
