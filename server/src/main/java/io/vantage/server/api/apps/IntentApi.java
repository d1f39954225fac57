package io.vantage.server.api.apps;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.path.PathPair;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Json;
import io.vantage.server.api.Key;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Lists, adds and removes intents. */
@Description("Connections between hosts or ports that the controller maintains.")
public interface IntentApi {
  String OWNER =
      "The app that sends the request. Each app has its own names, so the ID of its intent is OWNER.NAME.";

  @Description("A path in one direction, and its backup.")
  record IntentPath(
      ConnectPoint from,
      ConnectPoint to,
      @Description("Links of the path, in order.") List<Link> links,
      @Description("Links of the backup, in order.") Optional<List<Link>> backup,
      @Description("What the backup does not share with the path: switches, or only links.")
          Optional<PathPair.Disjoint> disjoint,
      @Description("Why there is no backup although one was requested.")
          Optional<String> unprotected) {}

  @Description("An intent and its state. Its type is missing if the stored intent cannot be read.")
  record IntentResponse(
      @Description("ID chosen by the owner.") String id,
      @Description("The app that owns the intent, if any.") Optional<String> owner,
      @Description("Cookie of the intent's flow rules.") int number,
      @Description("Installation state.") IntentStatus.State state,
      @Description("Why it has failed or is waiting, or which traffic it misses. Otherwise empty.")
          String reason,
      @Description(
              "One path for each direction or branch. Empty if the intent has failed, or has"
                  + " too many paths to list.")
          List<IntentPath> paths,
      @JsonUnwrapped IntentRequest definition) {}

  @Route("GET intents")
  @Description("Lists the intents")
  List<IntentResponse> listIntents(
      @Description("Only intents in this state.") Optional<IntentStatus.State> state);

  @Route("GET intents/{intent}")
  @Description("Returns an intent with its state and paths")
  IntentResponse getIntent(Key intent);

  @Route(value = "PUT intents/{intent}", notes = "Has no effect if the stored intent is the same.")
  @Description("Adds or replaces an intent")
  IntentResponse putIntent(
      Key intent,
      @Description(OWNER) @Bounds(min = 1, max = Json.MAX_OWNER) Optional<String> owner,
      @Body IntentRequest definition);

  @Route("POST intents")
  @Description("Adds an intent under a generated ID")
  IntentResponse addIntent(@Body IntentRequest definition);

  @Route("DELETE intents/{intent}")
  @Description("Deletes an intent, and soon afterwards its flow rules")
  Commit removeIntent(
      Key intent,
      @Description(OWNER) @Bounds(min = 1, max = Json.MAX_OWNER) Optional<String> owner);
}
