package io.vantage.server.api.schema;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.google.common.base.Suppliers;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.StdDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;
import tools.jackson.databind.ser.std.StdSerializer;

/**
 * A registry of the JSON forms of types. One declaration serves requests, responses and the OpenAPI
 * document. Basic types, records and lists need no declaration. Declare all other types before the
 * registry is first used.
 */
public final class Types {
  private static final Supplier<JsonMapper> PLAIN = Suppliers.memoize(JsonMapper::new);

  // Schemas are parsed only when they are needed, because a client never needs them.
  private final Map<Type, Supplier<Shape>> inResponses = new HashMap<>();
  private final Map<Type, Supplier<Shape>> inRequests = new HashMap<>();
  private final SimpleModule module = new SimpleModule();

  public Types() {
    serialize(Enum.class, Types::jsonName);
    module.setDeserializers(
        new SimpleDeserializers() {
          @Override
          public ValueDeserializer<?> findEnumDeserializer(
              JavaType javaType,
              DeserializationConfig config,
              BeanDescription.Supplier description) {
            Class<?> type = javaType.getRawClass();
            return deserializer(type, node -> constant(type, node.asString("")));
          }
        });
  }

  /** Returns the name of an enum constant in JSON, for example {@code fast-failover}. */
  public static String jsonName(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the JSON type of a value for an error message, for example "a list". */
  public static String kind(JsonNode value) {
    return switch (value.getNodeType()) {
      case OBJECT -> "an object";
      case ARRAY -> "a list";
      case STRING -> "a string";
      case NUMBER -> "a number";
      case BOOLEAN -> "a boolean";
      default -> "nothing";
    };
  }

  /** Declares a type that is written as the result of its {@code toString}. */
  public <T> Types text(Class<T> type, Function<String, T> parser, String what, String example) {
    String schema =
        "{\"type\": \"string\", \"description\": \"%s, for example %s.\", \"examples\": [\"%2$s\"]}";
    deserialize(type, node -> parser.apply(node.asString("")));
    return asString(
        type,
        () -> Shape.text(parse(schema.formatted(what, example.replace("\"", "\\\""))), parser));
  }

  /** Declares an enum whose constants keep their Java names, such as {@code PENDING_ADD}. */
  public <E extends Enum<E>> Types names(Class<E> type) {
    return asString(type, () -> Shape.choice(type, Enum::name));
  }

  private <T> Types asString(Class<T> type, Supplier<Shape> shape) {
    serialize(type, Object::toString);
    inResponses.put(type, shape);
    inRequests.put(type, shape);
    return this;
  }

  /**
   * Declares a type with a custom JSON form.
   *
   * @param writer converts a value to the object that is serialized in its place
   * @param parser reports invalid input with an {@link IllegalArgumentException}, whose message is
   *     sent to the client
   */
  public <T> Types custom(
      Class<T> type, String schema, Function<T, ?> writer, Function<JsonNode, T> parser) {
    serialize(type, writer);
    deserialize(type, parser);
    inResponses.put(type, () -> Shape.parsed(parse(schema), parser));
    return inRequests(type, schema, parser);
  }

  /** Declares the form of a type in requests, if that differs from its form in responses. */
  public Types inRequests(Type type, String schema, Function<JsonNode, ?> parser) {
    inRequests.put(type, () -> Shape.parsed(parse(schema), parser));
    return this;
  }

  private <T> void serialize(Class<T> type, Function<? super T, ?> writer) {
    module.addSerializer(
        new StdSerializer<T>(type) {
          @Override
          public void serialize(T value, JsonGenerator json, SerializationContext all) {
            switch (writer.apply(value)) {
              case String text -> json.writeString(text);
              case Object other -> all.writeValue(json, other);
            }
          }
        });
  }

  private <T> void deserialize(Class<T> type, Function<JsonNode, T> parser) {
    module.addDeserializer(type, deserializer(type, parser));
  }

  private static <T> ValueDeserializer<T> deserializer(
      Class<?> type, Function<JsonNode, T> parser) {
    return new StdDeserializer<T>(type) {
      @Override
      public T deserialize(JsonParser json, DeserializationContext context) {
        // Most values are strings, and a tree costs a search for its deserializer.
        return parser.apply(
            json.hasToken(JsonToken.VALUE_STRING)
                ? StringNode.valueOf(json.getString())
                : context.readTree(json));
      }
    };
  }

  /** Returns the enum constant with this JSON name or Java name. */
  private static Object constant(Class<?> type, String text) {
    return Stream.of((Enum<?>[]) type.getEnumConstants())
        .filter(constant -> constant.name().equalsIgnoreCase(text.replace('-', '_')))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown value " + text));
  }

  /** Returns a new copy of the shape that is declared for a type. */
  Optional<Shape> shape(Type type, boolean inRequest) {
    return Optional.ofNullable((inRequest ? inRequests : inResponses).get(type))
        .map(shape -> shape.get().withAliases(type));
  }

  /**
   * Returns a function that parses and validates JSON in the same way as a request body. The
   * function adds every error to the list, which must be empty at first. It returns a value only if
   * there are no errors.
   */
  public <T> BiFunction<JsonNode, List<FieldError>, Optional<T>> reader(Class<T> type) {
    Shape shape = new Shapes(this, new HashMap<>(), Optional.empty()).forRequests().of(type);
    return (json, errors) -> {
      Object value = shape.reader().read(json, InputPath.body(errors, Aliases.NONE));
      return errors.isEmpty() ? Optional.of(type.cast(value)) : Optional.empty();
    };
  }

  /**
   * Returns a mapper for these types. It omits an empty {@link Optional}, or writes null if the
   * field is annotated with {@link JsonInclude}. It ignores unknown fields, which a newer version
   * may have added, and fails on missing ones.
   */
  public JsonMapper mapper() {
    return JsonMapper.builderWithJackson2Defaults()
        .addModule(module)
        .changeDefaultPropertyInclusion(
            _ -> JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS))
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
        .build();
  }

  static ObjectNode parse(String json) {
    try {
      return (ObjectNode) PLAIN.get().readTree(json);
    } catch (JacksonException e) {
      throw new IllegalArgumentException("not JSON: " + json, e);
    }
  }
}
