package io.vantage.server.rest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Sets;
import com.google.common.reflect.ClassPath;
import io.vantage.fuzz.FuzzTarget;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.ProblemDetails;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.schema.Aliases;
import io.vantage.server.api.schema.Document;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.api.schema.TooManyErrorsException;
import io.vantage.server.http.HttpRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Requests of the REST API, and the messages of remote apps, without HTTP. An input begins with a
 * line such as {@code PUT /api/v1/intents/{intent}} or {@code SubscribeMessage}; an operation's
 * parameters follow as {@code NAME=VALUE}, one on each line, and then the body.
 */
class RequestFuzzTest extends FuzzTarget {
  private static final Pattern PARAMETER = Pattern.compile("([\\w-]+)=(.*)\n");

  private final Map<String, BiFunction<Request, List<FieldError>, Object>> readers =
      new HashMap<>();

  RequestFuzzTest() throws IOException {
    for (var each :
        ClassPath.from(getClass().getClassLoader())
            .getTopLevelClassesRecursive(FlowApi.class.getPackageName())) {
      if (each.getName().endsWith("Api")) {
        Document document = new Document("", "", Json.TYPES, ProblemDetails.class);
        for (Operation operation : document.add("", each.load())) {
          readers.put(
              operation.method + " " + operation.path,
              (request, errors) -> operation.read(request, Aliases.NONE, errors));
        }
      }
    }
    for (Class<?> type : PacketMessages.class.getDeclaredClasses()) {
      var reader = Json.TYPES.reader(type);
      readers.put(type.getSimpleName(), (request, errors) -> reader.apply(request.body(), errors));
    }
  }

  @Override
  protected boolean accepts(byte[] input) {
    Addressed request = Addressed.of(input);
    if (!readers.containsKey(request.name())) {
      return false;
    }
    ListMultimap<String, String> parameters = ArrayListMultimap.create();
    Matcher line = PARAMETER.matcher(new String(request.body(), ISO_8859_1));
    while (line.lookingAt()) {
      parameters.put(line.group(1), line.group(2));
      line.region(line.end(), line.regionEnd());
    }
    byte[] body = Arrays.copyOfRange(request.body(), line.regionStart(), line.regionEnd());
    List<FieldError> errors = new ArrayList<>();
    try {
      var _ =
          readers.get(request.name()).apply(new Request(request.name(), parameters, body), errors);
      return errors.isEmpty();
    } catch (ApiException | TooManyErrorsException e) {
      return false;
    }
  }

  private record Request(String target, ListMultimap<String, String> parameters, byte[] bytes)
      implements Operation.Request {
    @Override
    public Set<String> queryNames() {
      return Sets.filter(
          parameters.keySet(), name -> !target.contains("{" + name + "}") && !name.contains("-"));
    }

    @Override
    public List<String> values(Operation.In in, String name) {
      return parameters.get(name);
    }

    @Override
    public JsonNode body() {
      return HttpRequest.parse(bytes);
    }

    @Override
    public byte[] rawBody() {
      return bytes;
    }
  }
}
