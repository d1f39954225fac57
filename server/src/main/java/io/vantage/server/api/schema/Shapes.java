package io.vantage.server.api.schema;

import static com.google.common.base.Preconditions.checkState;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.primitives.Primitives;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.Spelling;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Derives the {@link Shape} of a Java type from its declaration, by reflection. An instance handles
 * either requests or responses. This class is not thread-safe.
 */
final class Shapes {
  private static final String NOT_AN_OBJECT = "must be a JSON object";

  private final Types types;
  private final Map<String, JsonNode> components;
  private final Map<Class<?>, Shape> records = new HashMap<>();

  /**
   * The shapes of responses if this instance handles requests. It is empty if this instance handles
   * responses.
   */
  private final Optional<Shapes> responses;

  /**
   * Creates an instance that has not derived any shapes yet.
   *
   * @param components receives the schemas of records, named after their classes
   */
  Shapes(Types types, Map<String, JsonNode> components, Optional<Shapes> responses) {
    this.types = types;
    this.components = components;
    this.responses = responses;
  }

  /** Returns the instance for requests that belongs to this instance for responses. */
  Shapes forRequests() {
    return new Shapes(types, components, Optional.of(this));
  }

  /**
   * A field of a record, a parameter or a body.
   *
   * @param absent the value to use if a request omits the field, or empty if the field is required
   */
  record Field(String name, Shape shape, Optional<?> absent) {
    Object read(JsonNode value, InputPath at) {
      if (!value.isMissingNode() && !value.isNull()) {
        return shape.reader().read(value, at);
      }
      if (absent.isPresent()) {
        return absent.get();
      }
      String what = shape.schema().path("description").asString();
      return at.reject("is missing" + (what.isEmpty() ? "" : ": " + what));
    }
  }

  Shape of(Type type) {
    return of(type, 0, Shape.UNLIMITED);
  }

  /**
   * Returns the shape of a type, with the {@link Description} and {@link Bounds} of the field or
   * parameter that has this type.
   */
  private Shape of(Type type, AnnotatedElement declaration) {
    Bounds limits = declaration.getAnnotation(Bounds.class);
    Shape shape = limits == null ? of(type) : of(type, limits.min(), limits.max());
    Optional.ofNullable(declaration.getAnnotation(Description.class))
        .ifPresent(text -> shape.schema().put("description", text.value()));
    return shape;
  }

  private Shape of(Type type, long min, long max) {
    Optional<Shape> known = types.shape(type, responses.isPresent());
    if (known.isPresent()) {
      return known.get();
    }
    if (type instanceof ParameterizedType generic) {
      return generic(generic, min, max);
    }
    Class<?> kind = Primitives.wrap((Class<?>) type);
    if (kind.isRecord()) {
      return component(kind);
    } else if (kind.isEnum()) {
      return Shape.choice(kind, Types::jsonName);
    }
    return switch (kind.getSimpleName()) {
      case "String" -> Shape.text(min, max);
      case "Boolean" -> Shape.flag();
      case "Integer" -> Shape.number(true, min, max, JsonNode::intValue);
      case "Long" ->
          Shape.number(true, min, max, JsonNode::longValue)
              .with("format", StringNode.valueOf("int64"));
      case "Double" -> Shape.number(false, min, max, JsonNode::doubleValue);
      case "JsonNode", "ObjectNode" ->
          Shape.of("object", (value, at) -> value.isObject() ? value : at.reject(NOT_AN_OBJECT))
              .with("additionalProperties", BooleanNode.TRUE);
      default -> throw new IllegalStateException("no JSON form of " + type);
    };
  }

  private Shape generic(ParameterizedType type, long min, long max) {
    if (type.getRawType() == OneOrMany.class) {
      return Shape.oneOrMany(of(last(type)), min, max);
    } else if (type.getRawType() == Optional.class) {
      Shape part = of(last(type), min, max);
      return new Shape(
          part.schema(), (value, at) -> Optional.ofNullable(part.reader().read(value, at)));
    }
    Shape part = of(last(type));
    if (type.getRawType() == Map.class) {
      return Shape.map(
          last(type) instanceof ParameterizedType value && value.getRawType() == Optional.class
              ? part.orNull()
              : part);
    }
    return Shape.list(part, min, max);
  }

  /** Returns the last type argument, or the type itself if it is not generic. */
  static Type last(Type type) {
    return type instanceof ParameterizedType generic
        ? generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1]
        : type;
  }

  /**
   * Returns the shape of a record. Its schema is a reference to a component of the OpenAPI
   * document.
   */
  private Shape component(Class<?> type) {
    // Requests and responses need different schemas, so a record that is in both gets two names.
    boolean isShared = responses.isPresent() && !type.isAnnotationPresent(RequestBody.class);
    String name = type.getSimpleName() + (isShared ? "InRequest" : "");
    if (!records.containsKey(type)) {
      Shape definition = object(type);
      records.put(type, definition);
      checkState(components.put(name, definition.schema()) == null, "two types are named %s", name);
    }
    ObjectNode reference = Types.parse("{}").put("$ref", "#/components/schemas/" + name);
    return new Shape(reference, records.get(type).reader());
  }

  private Shape object(Class<?> type) {
    List<Field> fields = fields(type);
    List<String> known = fields.stream().map(Field::name).sorted().toList();
    ObjectNode properties = Types.parse("{}");
    Shape.Reader values = values(type, fields);
    Shape object =
        Shape.of(
            "object",
            (value, at) -> {
              if (!value.isObject()) {
                return at.reject(NOT_AN_OBJECT);
              }
              for (Map.Entry<String, JsonNode> each : value.properties()) {
                String name = each.getKey();
                if (!properties.has(name)) {
                  at.field(name).reject("unknown field" + Spelling.hint(name, known));
                }
              }
              return values.read(value, at);
            });
    object.schema().set("properties", properties);
    for (Field field : fields) {
      properties.set(field.name(), field.shape().schema());
      if (field.absent().isEmpty()) {
        object.schema().withArray("/required").add(field.name());
      }
    }
    Optional.ofNullable(type.getAnnotation(Description.class))
        .ifPresent(text -> object.schema().put("description", text.value()));
    if (responses.isPresent()) {
      object.schema().put("additionalProperties", false);
      RequestBody requestBody = type.getAnnotation(RequestBody.class);
      if (requestBody != null) {
        Stream.of(requestBody.examples())
            .forEach(text -> object.schema().withArray("/examples").add(Types.parse(text)));
        List<Field> responseFields =
            requestBody.response() == Void.class
                ? List.of()
                : responses.get().fields(requestBody.response());
        for (Field field : responseFields) {
          // A request may contain this field of the response, but it is ignored.
          if (!known.contains(field.name())) {
            properties.set(field.name(), field.shape().schema().put("readOnly", true));
          }
        }
      }
    }
    return object;
  }

  /** Returns the fields of a record, including those of unwrapped records in it. */
  private List<Field> fields(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    for (RecordComponent part : type.getRecordComponents()) {
      if (part.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
        fields.addAll(fields(part.getType()));
      } else {
        fields.add(field(part.getName(), part.getGenericType(), part.getAccessor()));
      }
    }
    return fields;
  }

  /**
   * Creates the description of a field or parameter.
   *
   * @param declaration the element that carries the annotations
   */
  Field field(String name, Type type, AnnotatedElement declaration) {
    Shape shape = of(type, declaration);
    Default defaultValue = declaration.getAnnotation(Default.class);
    if (declaration.isAnnotationPresent(JsonInclude.class)) {
      return new Field(name, shape.orNull(), Optional.empty());
    } else if (defaultValue != null && responses.isPresent()) {
      JsonNode value = Types.parse("{\"value\":%s}".formatted(defaultValue.value())).path("value");
      shape.schema().set("default", value);
      InputPath at = InputPath.parameter(name, new ArrayList<>(), Aliases.NONE);
      return new Field(name, shape, Optional.of(shape.reader().read(value, at)));
    }
    boolean optional = type.getTypeName().startsWith(Optional.class.getName());
    return new Field(name, shape, optional ? Optional.of(Optional.empty()) : Optional.empty());
  }

  /** Returns a reader that creates a record from the values of its fields. */
  static Shape.Reader values(Class<?> type, List<Field> fields) {
    Class<?>[] parts =
        Stream.of(type.getRecordComponents()).map(RecordComponent::getType).toArray(Class[]::new);
    Constructor<?> constructor;
    try {
      constructor = type.getDeclaredConstructor(parts);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
    constructor.setAccessible(true);
    return (value, at) -> {
      int errorsBefore = at.errors().size();
      Object[] values = new Object[fields.size()];
      for (int i = 0; i < values.length; i++) {
        Field field = fields.get(i);
        values[i] = field.read(value.path(field.name()), at.field(field.name()));
      }
      if (at.errors().size() > errorsBefore) {
        return null;
      }
      try {
        return constructor.newInstance(values);
      } catch (ReflectiveOperationException e) {
        if (e.getCause() instanceof InvalidFieldException invalid) {
          return at.field(invalid.field()).reject(invalid.getMessage());
        }
        throw new IllegalStateException(e);
      }
    };
  }
}
