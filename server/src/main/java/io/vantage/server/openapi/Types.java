package io.vantage.server.openapi;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The JSON forms of types, declared once for requests, responses and their description. Basic
 * types, records, and lists of them need no declaration. Declare all others before use.
 */
public final class Types {
  private static final JsonMapper JSON = new JsonMapper();

  private final Map<Type, Shape> shown = new HashMap<>();
  private final Map<Type, Shape> sent = new HashMap<>();
  private final Map<Type, Type> replaced = new HashMap<>();
  private final SimpleModule module = new SimpleModule();

  public Types() {
    write(Enum.class, Types::word);
  }

  /** Returns the name of an enum constant in JSON, for example {@code fast-failover}. */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the type of a value, for an error. */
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

  /** Adds a type that is a string, as {@link Object#toString} returns it. */
  public <T> Types text(Class<T> type, Function<String, T> parser, String what, String example) {
    ObjectNode schema = parse("{\"type\": \"string\"}");
    schema.put("description", what + ", for example " + example + ".");
    schema.putArray("examples").add(example);
    return both(type, Shape.text(schema, parser));
  }

  /** Adds an enum whose constants keep their names, such as {@code PENDING_ADD}. */
  public <E extends Enum<E>> Types names(Class<E> type) {
    return both(type, Shape.choice(type, Enum::name));
  }

  private <T> Types both(Class<T> type, Shape shape) {
    write(type, Object::toString);
    shown.put(type, shape);
    sent.put(type, shape);
    return this;
  }

  /** Adds a type that responses show as another one, such as a record. */
  public <T, A> Types shown(Class<T> type, Class<A> as, Function<? super T, ? extends A> form) {
    write(type, form);
    replaced.put(type, as);
    return this;
  }

  /** Adds a type that responses show in a form with this schema. */
  public <T> Types shown(Class<T> type, String schema, Function<? super T, ?> form) {
    write(type, form);
    shown.put(
        type, new Shape(parse(schema), (value, place) -> place.refuse("is not for requests")));
    return this;
  }

  /**
   * Adds a type that requests have in a form with this schema.
   *
   * @param parser the message of its {@link IllegalArgumentException} is the error
   */
  public Types sent(Type type, String schema, Function<JsonNode, ?> parser) {
    sent.put(type, Shape.parsed(parse(schema), parser));
    return this;
  }

  private <T> void write(Class<T> type, Function<? super T, ?> form) {
    module.addSerializer(
        new StdSerializer<T>(type) {
          @Override
          public void serialize(T value, JsonGenerator json, SerializerProvider all)
              throws IOException {
            all.defaultSerializeValue(form.apply(value), json);
          }
        });
  }

  /** Returns the declared shape of a type. */
  Optional<Shape> shape(Type type, boolean isSent) {
    return Optional.ofNullable((isSent ? sent : shown).get(type))
        .map(shape -> new Shape(shape.schema().deepCopy(), shape.reader()));
  }

  /**
   * Returns a function that reads JSON in the form of requests, such as stored state. It returns an
   * empty result if the JSON is invalid.
   */
  public <T> Function<JsonNode, Optional<T>> reader(Class<T> type) {
    var checking = checkingReader(type);
    return json -> checking.apply(json, new ArrayList<>());
  }

  /** Returns such a function that also adds what is invalid to an empty list. */
  public <T> BiFunction<JsonNode, List<FieldError>, Optional<T>> checkingReader(Class<T> type) {
    Shape shape = new Shapes(this, new HashMap<>(), Optional.empty()).sent().of(type);
    return (json, errors) -> {
      Object read = shape.reader().read(json, Place.body(errors));
      return errors.isEmpty() ? Optional.of(type.cast(read)) : Optional.empty();
    };
  }

  /** Returns the type that responses show instead; the type itself if there is none. */
  Type replacement(Type type) {
    return replaced.getOrDefault(type, type);
  }

  /**
   * Returns a mapper that writes responses, and reads them if they have only basic types, enums of
   * one word and records of them. It omits an empty {@link Optional}, or writes it as null if that
   * is annotated with {@link JsonInclude}.
   */
  public JsonMapper mapper() {
    return JsonMapper.builder()
        .addModules(new Jdk8Module(), module)
        .defaultPropertyInclusion(JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS))
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
        .build();
  }

  static ObjectNode parse(String json) {
    try {
      return (ObjectNode) JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not JSON: " + json, e);
    }
  }
}
