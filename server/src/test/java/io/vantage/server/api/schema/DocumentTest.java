package io.vantage.server.api.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Sets;
import io.vantage.model.InvalidFieldException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

@SuppressWarnings("UnusedMethod") // reflection finds them
class DocumentTest {
  private enum Colour {
    DARK_RED,
    BLUE
  }

  @Description("A problem.")
  private record Problem(String detail) {}

  @Description("A thing.")
  private record Thing(
      @Description("Its ID.") int id,
      @JsonInclude @Description("Its colour.") Optional<Colour> colour,
      @JsonInclude Optional<Part> part,
      Optional<String> note) {}

  @Description("A part.")
  private record Part(String name) {}

  @Description("A thing to add.")
  @RequestBody(response = Thing.class, examples = "{\"colour\": \"blue\"}")
  private record ThingRequest(
      @Description("Its colour.") Colour colour,
      @Description("How many.") @Bounds(min = 1, max = 9) @Default("2") int number,
      @Description("Names.") @Bounds(max = 2) @Default("[]") List<String> names) {
    private ThingRequest {
      if (number == 3) {
        throw new InvalidFieldException("number", "must not be 3");
      }
    }
  }

  private static final class Things {
    @Route(value = "GET things/{id}", errors = 409)
    @Description("Gets it")
    Thing getThing(
        @Description("An ID.") @Bounds(min = 1, max = 9) int id,
        @Description("Its colour.") Optional<Colour> colour) {
      return new Thing(id, colour, Optional.empty(), Optional.empty());
    }

    @Route("PUT things/{id}")
    @Description("Puts it")
    Thing putThing(
        @Description("An ID.") @Bounds(min = 1, max = 9) int id, @Body ThingRequest body) {
      return getThing(id, Optional.of(body.colour));
    }
  }

  private final Document document = document();

  private static Document document() {
    return new Document("Test", "", new Types(), Problem.class);
  }

  /** A request with these parameters and body. */
  private record Sending(Map<String, String> parameters, String json) implements Operation.Request {
    @Override
    public Set<String> queryNames() {
      return Sets.difference(parameters.keySet(), Set.of("id"));
    }

    @Override
    public List<String> values(Operation.In in, String name) {
      return Optional.ofNullable(parameters.get(name)).stream().toList();
    }

    @Override
    public JsonNode body() {
      return Types.parse(json);
    }

    @Override
    public byte[] rawBody() {
      throw new AssertionError("nobody needs it");
    }
  }

  private String errors(String method, Map<String, String> parameters, String json) {
    Operation operation =
        document().add("a", Things.class).stream()
            .filter(each -> each.method.equals(method))
            .findFirst()
            .orElseThrow();
    List<FieldError> errors = new ArrayList<>();
    operation.read(new Sending(parameters, json), Aliases.NONE, errors);
    return errors.stream()
        .map(each -> each.field() + ": " + each.rule())
        .collect(Collectors.joining("\n"));
  }

  @Test
  void shouldWriteWhatAnOperationSays() {
    document.add("a", Things.class);

    JsonNode json = document.toJson();
    JsonNode get = json.at("/paths/~1api~1v1~1things~1{id}/get");
    assertThat(get.path("operationId").asString()).isEqualTo("getThing");
    assertThat(get.at("/parameters/0/required").asBoolean()).isTrue();
    assertThat(get.at("/parameters/0/schema/maximum").asInt()).isEqualTo(9);
    assertThat(get.at("/parameters/1/required").asBoolean()).isFalse();
    assertThat(get.at("/responses/200/content/application~1json/schema/$ref").asString())
        .isEqualTo("#/components/schemas/Thing");
    assertThat(get.at("/responses/409/$ref").asString())
        .isEqualTo("#/components/responses/Problem409");
    JsonNode put = json.at("/paths/~1api~1v1~1things~1{id}/put");
    assertThat(put.at("/requestBody/required").asBoolean()).isTrue();
    JsonNode sent = json.at("/components/schemas/ThingRequest");
    assertThat(sent.at("/properties/number/default").asInt()).isEqualTo(2);
    assertThat(sent.at("/properties/colour/description").asString()).isEqualTo("Its colour.");
    assertThat(sent.at("/properties/id/readOnly").asBoolean()).isTrue();
  }

  @Test
  void shouldAllowNullWhereItIsSaid() {
    document.add("a", Things.class);

    JsonNode thing = document.toJson().at("/components/schemas/Thing");
    assertThat(thing.at("/properties/colour/type").toString()).isEqualTo("[\"string\",\"null\"]");
    assertThat(thing.at("/properties/colour/enum").toString())
        .isEqualTo("[\"dark-red\",\"blue\",null]");
    assertThat(thing.at("/properties/part/anyOf/1/type").asString()).isEqualTo("null");
    assertThat(thing.path("required").toString()).isEqualTo("[\"id\",\"colour\",\"part\"]");
  }

  @Test
  void shouldRefuseOperationsThatContradictThemselves() {
    class NoParameter {
      @Route("GET others/{id}")
      @Description("Gets it")
      Thing getOther() {
        throw new AssertionError();
      }
    }
    class NoSuchStatus {
      @Route(value = "GET others", errors = 418)
      @Description("Gets it")
      Thing getOthers() {
        throw new AssertionError();
      }
    }
    document.add("a", Things.class);

    assertThatThrownBy(() -> document.add("a", Things.class))
        .hasMessage("two operations are named getThing");
    Document other = document();
    other.add("a", NoParameter.class);
    assertThatThrownBy(other::toJson)
        .hasMessage("getOther lacks a parameter of /api/v1/others/{id}");
    document.add("a", NoSuchStatus.class);
    assertThatThrownBy(document::toJson).hasMessageContaining("418");
  }

  @Test
  void shouldRefuseTwoTypesOfOneName() {
    @Description("Another thing.")
    record Thing(int id) {}
    class Others {
      @Route("GET others")
      @Description("Gets it")
      Thing getOthers() {
        throw new AssertionError();
      }
    }
    document.add("a", Things.class);
    document.add("a", Others.class);

    assertThatThrownBy(document::toJson).hasMessage("two types are named Thing");
  }

  @Test
  void shouldSayWhichRuleAParameterBreaks() {
    assertThat(errors("GET", Map.of("id", "7", "colour", "DARK-red"), "{}")).isEmpty();
    assertThat(errors("GET", Map.of("id", "10", "colour", "bleu", "x", "1"), "{}"))
        .isEqualTo(
            """
            x: unknown query parameter. Known: colour
            id: must be a whole number from 1 to 9, got 10
            colour: must be one of dark-red, blue, got "bleu". Did you mean blue?\
            """);
  }

  @Test
  void shouldSayWhichRulesABodyBreaks() {
    Map<String, String> id = Map.of("id", "7");

    assertThat(errors("PUT", id, "{\"colour\":\"blue\",\"id\":7}")).isEmpty();
    assertThat(errors("PUT", id, "{\"colour\":\"blue\",\"number\":3}"))
        .isEqualTo("number: must not be 3");
    assertThat(errors("PUT", id, "{\"color\":1,\"number\":\"1\",\"names\":[\"a\",5]}"))
        .isEqualTo(
            """
            color: unknown field. Did you mean colour?
            colour: is missing: Its colour.
            number: must be a whole number from 1 to 9, got "1"
            names[1]: must be a string, got a number\
            """);
  }
}
