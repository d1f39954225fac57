package io.vantage.server.apps;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import com.google.common.collect.Lists;
import com.google.common.primitives.Primitives;
import io.vantage.runtime.AppSettingsReader;
import io.vantage.server.text.Nearest;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Converts settings of apps to and from JSON objects. */
public final class JsonSettings implements AppSettingsReader {
  /** Creates a new mapper each time, because mappers cache classes and would leak those of apps. */
  private static JsonMapper mapper() {
    return JsonMapper.builder()
        .typeFactory(TypeFactory.defaultInstance().withCache(new LRUMap<>(16, 64)))
        .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .build();
  }

  /** Returns the values in a stored text, valid or not, that settings with these defaults have. */
  static ObjectNode stored(String text, Record defaults) {
    JsonMapper json = mapper();
    try {
      return json.readTree(text) instanceof ObjectNode given
          ? given.retain(Lists.newArrayList(json.valueToTree(defaults).fieldNames()))
          : json.createObjectNode();
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("the stored settings are not JSON", e);
    }
  }

  /** Returns the same with the defaults for missing values. */
  static ObjectNode complete(String text, Record defaults) {
    ObjectNode whole = mapper().valueToTree(defaults);
    return whole.setAll(stored(text, defaults));
  }

  @Override
  public <C extends Record> C read(String text, C defaults) {
    JsonMapper json = mapper();
    try {
      JsonNode given = json.readTree(text);
      if (!(given instanceof ObjectNode object)) {
        throw new IllegalArgumentException("settings must be a JSON object");
      }
      ObjectNode whole = json.valueToTree(defaults);
      whole.setAll(object);
      @SuppressWarnings("unchecked")
      Class<C> type = (Class<C>) defaults.getClass();
      return json.treeToValue(whole, type);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(reason(e), e);
    }
  }

  private static String reason(JsonProcessingException problem) {
    String where =
        problem instanceof JsonMappingException mapping
            ? mapping.getPath().stream()
                .map(each -> requireNonNullElse(each.getFieldName(), "[" + each.getIndex() + "]"))
                .collect(Collectors.joining("."))
            : "";
    Throwable cause = problem.getCause();
    String rule = cause instanceof IllegalArgumentException ? cause.getMessage() : rule(problem);
    return where.isEmpty() ? rule : where + ": " + rule;
  }

  private static String rule(JsonProcessingException problem) {
    if (problem instanceof UnrecognizedPropertyException unknown) {
      List<String> known =
          unknown.getKnownPropertyIds().stream().map(String::valueOf).sorted().toList();
      return "unknown setting" + Nearest.hint(unknown.getPropertyName(), known);
    }
    if (problem instanceof MismatchedInputException wrong && wrong.getTargetType() != null) {
      Class<?> type = Primitives.wrap(wrong.getTargetType());
      if (Collection.class.isAssignableFrom(type)) {
        return "must be a list, such as [\"a\", \"b\"]";
      } else if (Number.class.isAssignableFrom(type)) {
        return "must be a number";
      } else if (type == Boolean.class) {
        return "must be true or false";
      } else if (type == String.class) {
        return "must be text";
      }
    }
    return problem.getOriginalMessage();
  }
}
