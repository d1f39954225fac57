package io.vantage.server.apps;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import com.google.common.primitives.Primitives;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.Spelling;
import io.vantage.northbound.InvalidSettingException;
import io.vantage.runtime.apps.AppSettingsReader;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Converts settings of apps to and from JSON objects. */
public final class JsonSettings implements AppSettingsReader {
  private static final int MAX_QUOTED_LENGTH = 60;

  /** Creates a new mapper each time, because mappers cache classes and would leak those of apps. */
  private static JsonMapper mapper() {
    return JsonMapper.builder()
        .typeFactory(TypeFactory.defaultInstance().withCache(new LRUMap<>(16, 64)))
        .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .build();
  }

  /** Returns the stored values, valid or not, of the keys that the default settings have. */
  static ObjectNode stored(String text, Record defaults) {
    return object(text).retain(Lists.newArrayList(mapper().valueToTree(defaults).fieldNames()));
  }

  /** Converts an object of an app to JSON. Addresses and other values of Vantage become strings. */
  static String toJson(Object value) {
    SimpleModule values = new SimpleModule();
    Stream.of(DatapathId.class, MacAddress.class, IpPrefix.class, ConnectPoint.class)
        .forEach(type -> values.addSerializer(type, ToStringSerializer.instance));
    try {
      return mapper().registerModules(values, new Jdk8Module()).writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(
          "the result cannot be sent as JSON: " + e.getOriginalMessage(), e);
    }
  }

  /** Returns all values in a stored text. */
  public static ObjectNode object(String text) {
    JsonMapper json = mapper();
    try {
      return json.readTree(text) instanceof ObjectNode given ? given : json.createObjectNode();
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("the stored settings are not JSON", e);
    }
  }

  /** Returns the stored values, with the defaults for missing keys. */
  static ObjectNode complete(String text, Record defaults) {
    ObjectNode whole = mapper().valueToTree(defaults);
    return whole.setAll(stored(text, defaults));
  }

  @Override
  public <C extends Record> C read(String text, C defaults) {
    if (text.equals("{}")) {
      return defaults; // avoids creating a mapper, which would slow down the start of a replica
    }
    JsonMapper json = mapper();
    ObjectNode whole = json.valueToTree(defaults);
    try {
      if (!(json.readTree(text) instanceof ObjectNode given)) {
        throw new IllegalArgumentException("settings must be a JSON object");
      }
      given
          .properties()
          .forEach(each -> refuseNull(each::getKey, each.getValue(), whole.path(each.getKey())));
      whole.setAll(given);
      @SuppressWarnings("unchecked")
      Class<C> type = (Class<C>) defaults.getClass();
      return json.treeToValue(whole, type);
    } catch (JsonMappingException e) {
      throw explain(e, whole);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("settings must be a JSON object", e);
    }
  }

  /**
   * Rejects null values, on which the app would fail with an error that does not name the setting.
   */
  private static void refuseNull(Supplier<String> where, JsonNode value, JsonNode byDefault) {
    if (value.isNull() && !byDefault.isNull()) {
      throw new InvalidSettingException(where.get(), "must not be null");
    }
    for (int at = 0; value.isArray() && at < value.size(); at++) {
      int index = at;
      refuseNull(() -> where.get() + "[" + index + "]", value.get(at), MissingNode.getInstance());
    }
  }

  /**
   * Explains an error in terms of settings, because Jackson's own messages refer to Java classes.
   */
  private static IllegalArgumentException explain(JsonMappingException problem, JsonNode settings) {
    StringBuilder where = new StringBuilder();
    JsonNode value = settings;
    for (JsonMappingException.Reference step : problem.getPath()) {
      String name = step.getFieldName();
      where.append(
          name == null ? "[" + step.getIndex() + "]" : where.isEmpty() ? name : "." + name);
      value = name == null ? value.path(step.getIndex()) : value.path(name);
    }
    if (Secrets.isSecret(where.toString())) {
      value = TextNode.valueOf(Secrets.HIDDEN); // Viewers see this error as a warning.
    }
    if (!where.isEmpty()) {
      return new InvalidSettingException(where.toString(), rule(problem, value), problem);
    }
    return problem.getCause() instanceof InvalidSettingException invalid
        ? invalid
        : new IllegalArgumentException(rule(problem, value), problem);
  }

  private static String rule(JsonMappingException problem, JsonNode value) {
    if (problem instanceof UnrecognizedPropertyException unknown) {
      List<String> known =
          unknown.getKnownPropertyIds().stream().map(String::valueOf).sorted().toList();
      return "unknown setting" + Spelling.hint(unknown.getPropertyName(), known);
    }
    String given = Ascii.truncate(value.toString(), MAX_QUOTED_LENGTH, "...");
    if (problem instanceof MismatchedInputException wrong && wrong.getTargetType() != null) {
      return "must be " + expected(Primitives.wrap(wrong.getTargetType())) + ", not " + given;
    }
    Throwable cause = problem.getCause();
    if (cause instanceof IllegalArgumentException && cause.getMessage() != null) {
      return cause.getMessage();
    }
    return value.isNumber() ? given + " is out of range" : "the app does not accept " + given;
  }

  private static String expected(Class<?> type) {
    if (Collection.class.isAssignableFrom(type) || type.isArray()) {
      return "a list, such as [\"a\", \"b\"]";
    } else if (type == Double.class || type == Float.class || type == BigDecimal.class) {
      return "a number";
    } else if (Number.class.isAssignableFrom(type)) {
      return "a whole number";
    } else if (type == Boolean.class) {
      return "true or false";
    } else if (type.isEnum()) {
      return "one of " + Arrays.toString(type.getEnumConstants());
    }
    return type.isRecord() || Map.class.isAssignableFrom(type)
        ? "an object, such as {\"a\": 1}"
        : "text";
  }

  /**
   * Throws an {@link InvalidSettingException} if a setting has no default, or another type than its
   * default.
   */
  static void requireSameTypes(String text, ObjectNode defaults) {
    object(text)
        .properties()
        .forEach(each -> {
          JsonNode byDefault = defaults.path(each.getKey());
          if (byDefault.isMissingNode()) {
            throw new InvalidSettingException(
                each.getKey(),
                "is unknown. The settings are "
                    + String.join(", ", Lists.newArrayList(defaults.fieldNames())));
          } else if (!byDefault.isNull()
              && byDefault.getNodeType() != each.getValue().getNodeType()) {
            throw new InvalidSettingException(
                each.getKey(), "must have the same type as its default, " + byDefault);
          }
        });
  }
}
