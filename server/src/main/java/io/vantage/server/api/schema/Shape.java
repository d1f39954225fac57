package io.vantage.server.api.schema;

import com.google.common.collect.Maps;
import io.vantage.model.Spelling;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * The JSON form of a type. It consists of a schema (JSON Schema 2020-12) and a reader that
 * validates requests against this schema.
 */
record Shape(ObjectNode schema, Reader reader) {
  static final long UNLIMITED = Long.MAX_VALUE;

  /**
   * Converts JSON to a Java value. If the JSON is invalid, the reader reports the errors to the
   * {@link InputPath} and returns null.
   */
  @FunctionalInterface
  interface Reader {
    Object read(JsonNode value, InputPath at);
  }

  static Shape of(String type, Reader reader) {
    return new Shape(JsonNodeFactory.instance.objectNode().put("type", type), reader);
  }

  /**
   * Returns a shape that uses a parser. The parser reports invalid input with an {@link
   * IllegalArgumentException}.
   */
  static Shape parsed(ObjectNode schema, Function<JsonNode, ?> parser) {
    return new Shape(
        schema,
        (value, at) -> {
          try {
            return parser.apply(value);
          } catch (IllegalArgumentException e) {
            return at.reject(String.valueOf(e.getMessage()));
          }
        });
  }

  /** Returns the shape of a type that is written as a JSON string. */
  static Shape text(ObjectNode schema, Function<String, ?> parser) {
    return parsed(
        schema,
        value -> {
          try {
            return parser.apply(value.asString(""));
          } catch (RuntimeException e) {
            throw value.isString()
                ? e
                : new IllegalArgumentException("must be a string, got " + Types.kind(value), e);
          }
        });
  }

  static Shape text(long min, long max) {
    Reader reader =
        (value, at) -> {
          int length = value.asString("").length();
          return !value.isString()
              ? at.reject("must be a string, got " + Types.kind(value))
              : length < min || length > max
                  ? at.reject("must have %d to %d characters, got %d".formatted(min, max, length))
                  : value.stringValue();
        };
    return of("string", reader).withLimits("minLength", min, "maxLength", max);
  }

  static Shape flag() {
    return of(
        "boolean",
        (value, at) ->
            value.isBoolean()
                ? value.booleanValue()
                : at.reject("must be true or false, got " + Types.kind(value)));
  }

  /**
   * Returns the shape of a number in a range.
   *
   * @param isInteger whether the number must be an integer
   * @param converter converts the JSON number to the Java type
   */
  static Shape number(boolean isInteger, long min, long max, Function<JsonNode, Object> converter) {
    String kind = isInteger ? "a whole number" : "a number";
    Reader reader =
        (value, at) ->
            (isInteger ? value.isIntegralNumber() && value.canConvertToLong() : value.isNumber())
                    && value.doubleValue(Double.NaN) >= min
                    && value.doubleValue() <= max
                ? converter.apply(value)
                : at.reject(
                    "must be %s from %d to %d, got %s".formatted(kind, min, max, describe(value)));
    return of(isInteger ? "integer" : "number", reader).withLimits("minimum", min, "maximum", max);
  }

  /**
   * Returns the shape of a type with a fixed set of values. Their names are case-insensitive in
   * requests.
   */
  static Shape choice(Map<String, ?> values) {
    String names = String.join(", ", values.keySet());
    String rule = "must be " + (values.size() == 1 ? "" : "one of ") + names;
    Reader reader =
        (value, at) -> {
          for (Map.Entry<String, ?> each : values.entrySet()) {
            if (each.getKey().equalsIgnoreCase(value.asString(""))) {
              return each.getValue();
            }
          }
          String suggestion =
              Spelling.closest(value.asString(""), values.keySet())
                  .map(name -> ". Did you mean " + name + "?")
                  .orElse("");
          return at.reject(rule + ", got " + describe(value) + suggestion);
        };
    Shape choice = of("string", reader);
    values.keySet().forEach(choice.schema.putArray("enum")::add);
    return choice;
  }

  /**
   * Returns the shape of an enum.
   *
   * @param naming returns the JSON name of a constant
   */
  static Shape choice(Class<?> type, Function<Enum<?>, String> naming) {
    List<Enum<?>> constants = List.of((Enum<?>[]) type.getEnumConstants());
    return choice(Maps.uniqueIndex(constants, naming::apply));
  }

  static Shape list(Shape item, long min, long max) {
    Reader reader =
        (value, at) -> {
          if (!value.isArray()) {
            return at.reject("must be a list, got " + Types.kind(value));
          } else if (value.size() < min || value.size() > max) {
            return at.reject("must list %d to %d items, got %d".formatted(min, max, value.size()));
          }
          List<Object> items = new ArrayList<>();
          for (JsonNode each : value) {
            items.add(item.reader.read(each, at.item(items.size())));
          }
          return items;
        };
    Shape list = of("array", reader).withLimits("minItems", min, "maxItems", max);
    list.schema.set("items", item.schema);
    return list;
  }

  /** Returns the shape of {@link OneOrMany}. */
  static Shape oneOrMany(Shape item, long min, long max) {
    Shape list = list(item, min, max);
    ObjectNode either = Types.parse("{\"description\": \"A single object or a list.\"}");
    either.putArray("anyOf").add(item.schema).add(list.schema);
    return new Shape(
        either,
        (value, at) -> {
          boolean many = value.isArray();
          Object read = many ? list.reader.read(value, at) : item.reader.read(value, at);
          if (read == null) {
            return null;
          }
          List<?> all = many ? (List<?>) read : List.of(read);
          return new OneOrMany<Object>(Collections.unmodifiableList(all));
        });
  }

  /** Returns the shape of an object with arbitrary field names. Only responses may use it. */
  static Shape map(Shape value) {
    Shape map = of("object", (object, at) -> at.reject("is not for requests"));
    map.schema.set("additionalProperties", value.schema);
    return map;
  }

  /** Returns a copy of this shape whose schema also allows null. */
  Shape orNull() {
    ObjectNode json = schema.deepCopy();
    if (json.path("type").isString()) {
      json.putArray("type").add(schema.path("type")).add("null");
      if (json.has("enum")) {
        json.withArray("/enum").addNull();
      }
      return new Shape(json, reader);
    }
    ObjectNode either = Types.parse("{\"anyOf\":[{\"type\":\"null\"}]}");
    either.withArray("/anyOf").insert(0, json);
    return new Shape(either, reader);
  }

  /** Returns this shape with a reader that first resolves the {@link Aliases} of a type. */
  Shape withAliases(Type type) {
    return new Shape(
        schema,
        (value, at) -> {
          try {
            return reader.read(
                value.isString()
                    ? StringNode.valueOf(at.aliases().resolve(type, value.stringValue()))
                    : value,
                at);
          } catch (IllegalArgumentException e) {
            return at.reject(String.valueOf(e.getMessage()));
          }
        });
  }

  /** Adds a keyword to the schema. */
  Shape with(String keyword, JsonNode value) {
    schema.set(keyword, value);
    return this;
  }

  private Shape withLimits(String minKeyword, long min, String maxKeyword, long max) {
    if (max < UNLIMITED) {
      schema.put(minKeyword, min).put(maxKeyword, max);
    }
    return this;
  }

  /** Returns how an error message shows an invalid value. */
  private static Object describe(JsonNode value) {
    return value.isContainer() ? Types.kind(value) : value;
  }
}
