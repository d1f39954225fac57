package io.vantage.server.apps;

import com.google.common.base.Ascii;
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
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.type.TypeFactory;

/** Converts settings of apps to and from JSON objects. */
public final class JsonSettings implements AppSettingsReader {
  private static final int MAX_QUOTED_LENGTH = 60;

  /** Creates a new mapper each time, because mappers cache classes and would leak those of apps. */
  private static JsonMapper mapper(JacksonModule... modules) {
    return JsonMapper.builderWithJackson2Defaults()
        .addModules(modules)
        .typeFactory(TypeFactory.createDefaultInstance())
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .build();
  }

  /** Returns the stored values, valid or not, of the keys that the default settings have. */
  static ObjectNode stored(String text, Record defaults) {
    return object(text).retain(mapper().valueToTree(defaults).propertyNames());
  }

  /** Converts an object of an app to JSON. Addresses and other values of Vantage become strings. */
  static String toJson(Object value) {
    SimpleModule values = new SimpleModule();
    Stream.of(DatapathId.class, MacAddress.class, IpPrefix.class, ConnectPoint.class)
        .forEach(type -> values.addSerializer(type, ToStringSerializer.instance));
    try {
      return mapper(values).writeValueAsString(value);
    } catch (JacksonException e) {
      throw new IllegalStateException(
          "the result cannot be sent as JSON: " + e.getOriginalMessage(), e);
    }
  }

  /** Returns all values in a stored text. */
  public static ObjectNode object(String text) {
    JsonMapper json = mapper();
    try {
      return json.readTree(text) instanceof ObjectNode given ? given : json.createObjectNode();
    } catch (JacksonException e) {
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
    ObjectNode given = parse(json, text);
    try {
      given
          .properties()
          .forEach(each -> refuseNull(each::getKey, each.getValue(), whole.path(each.getKey())));
      whole.setAll(given);
      @SuppressWarnings("unchecked")
      Class<C> type = (Class<C>) defaults.getClass();
      return json.treeToValue(whole, type);
    } catch (JacksonException e) {
      throw explain(e, whole);
    }
  }

  private static ObjectNode parse(JsonMapper json, String text) {
    try {
      if (json.readTree(text) instanceof ObjectNode given) {
        return given;
      }
      throw new IllegalArgumentException("settings must be a JSON object");
    } catch (JacksonException e) {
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
  private static IllegalArgumentException explain(JacksonException problem, JsonNode settings) {
    StringBuilder where = new StringBuilder();
    JsonNode value = settings;
    for (JacksonException.Reference step : problem.getPath()) {
      String name = step.getPropertyName();
      where.append(
          name == null ? "[" + step.getIndex() + "]" : where.isEmpty() ? name : "." + name);
      value = name == null ? value.path(step.getIndex()) : value.path(name);
    }

    if (!where.isEmpty()) {
      return new InvalidSettingException(where.toString(), rule(problem, value), problem);
    }
    return problem.getCause() instanceof InvalidSettingException invalid
        ? invalid
        : new IllegalArgumentException(rule(problem, value), problem);
  }

  private static String rule(JacksonException problem, JsonNode value) {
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
                "is unknown. The settings are " + String.join(", ", defaults.propertyNames()));
          } else if (!byDefault.isNull()
              && byDefault.getNodeType() != each.getValue().getNodeType()) {
            throw new InvalidSettingException(
                each.getKey(), "must have the same type as its default, " + byDefault);
          }
        });
  }
}
