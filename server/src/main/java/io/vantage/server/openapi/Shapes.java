package io.vantage.server.openapi;

import static com.google.common.base.Preconditions.checkState;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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

/** Derives the shapes of types from their declarations. Not thread-safe. */
final class Shapes {
  private static final String NO_OBJECT = "must be a JSON object";

  private final Types types;
  private final Map<String, JsonNode> components;
  private final Map<Class<?>, Shape> records = new HashMap<>();

  /** Those of responses; empty if this is about responses. */
  private final Optional<Shapes> shown;

  /**
   * @param components receives the schemas of records, named after their classes
   */
  Shapes(Types types, Map<String, JsonNode> components, Optional<Shapes> shown) {
    this.types = types;
    this.components = components;
    this.shown = shown;
  }

  /** Returns the shapes of types in requests to which these responses belong. */
  Shapes sent() {
    return new Shapes(types, components, Optional.of(this));
  }

  /**
   * A field of a record, a parameter or a body.
   *
   * @param absent value if a request omits it; empty if it is required
   */
  record Field(String name, Shape shape, Optional<?> absent) {
    Object read(JsonNode value, Place place) {
      if (!value.isMissingNode() && !value.isNull()) {
        return shape.reader().read(value, place);
      }
      if (absent.isPresent()) {
        return absent.get();
      }
      String what = shape.schema().path("description").asText();
      return place.refuse("is missing" + (what.isEmpty() ? "" : ": " + what));
    }
  }

  Shape of(Type type) {
    return of(type, 0, Shape.UNLIMITED);
  }

  /** Returns the shape of a type with the description and limits of an element that has it. */
  private Shape of(Type type, AnnotatedElement declaration) {
    Bounds limits = declaration.getAnnotation(Bounds.class);
    Shape shape = limits == null ? of(type) : of(type, limits.min(), limits.max());
    Optional.ofNullable(declaration.getAnnotation(Description.class))
        .ifPresent(text -> shape.schema().put("description", text.value()));
    return shape;
  }

  private Shape of(Type declared, long min, long max) {
    Optional<Shape> known = types.shape(declared, shown.isPresent());
    if (known.isPresent()) {
      return known.get();
    }
    Type type = types.replacement(declared);
    if (type instanceof ParameterizedType generic) {
      return generic(generic, min, max);
    }
    Class<?> kind = Primitives.wrap((Class<?>) type);
    if (kind.isRecord()) {
      return component(kind);
    } else if (kind.isEnum()) {
      return Shape.choice(kind, Types::word);
    }
    return switch (kind.getSimpleName()) {
      case "String" -> Shape.text(min, max);
      case "Boolean" -> Shape.flag();
      case "Integer", "OptionalInt" -> Shape.number(true, min, max, JsonNode::intValue);
      case "Long", "OptionalLong" -> Shape.number(true, min, max, JsonNode::longValue);
      case "Double", "OptionalDouble" -> Shape.number(false, min, max, JsonNode::doubleValue);
      case "JsonNode", "ObjectNode" ->
          Shape.of("object", (value, place) -> value.isObject() ? value : place.refuse(NO_OBJECT));
      default -> throw new IllegalStateException("no JSON form of " + type);
    };
  }

  /** Returns whether the type has a form of its own in requests, although it may be a record. */
  boolean isDeclared(Type type) {
    return types.shape(type, true).isPresent();
  }

  private Shape generic(ParameterizedType type, long min, long max) {
    if (type.getRawType() == OneOrMany.class) {
      return Shape.oneOrMany(of(last(type)), min, max);
    } else if (type.getRawType() == Optional.class) {
      Shape part = of(last(type), min, max);
      return new Shape(
          part.schema(), (value, place) -> Optional.ofNullable(part.reader().read(value, place)));
    }
    Shape part = of(last(type));
    return type.getRawType() == Map.class ? Shape.map(part) : Shape.list(part, min, max);
  }

  /** Returns the last type argument; the type itself if it is not generic. */
  static Type last(Type type) {
    return type instanceof ParameterizedType generic
        ? generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1]
        : type;
  }

  /** Returns the shape of a record, whose schema is a reference to the component. */
  private Shape component(Class<?> type) {
    String name = type.getSimpleName().replaceFirst("(Answer|Sent)$", "");
    name += shown.isPresent() ? "Sent" : "";
    if (!records.containsKey(type)) {
      Shape whole = object(type);
      records.put(type, whole);
      checkState(components.put(name, whole.schema()) == null, "two types are named %s", name);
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
            (value, place) -> {
              if (!value.isObject()) {
                return place.refuse(NO_OBJECT);
              }
              for (Map.Entry<String, JsonNode> each : value.properties()) {
                String name = each.getKey();
                if (!properties.has(name)) {
                  place.field(name).refuse("unknown field" + Spelling.hint(name, known));
                }
              }
              return values.read(value, place);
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
    if (shown.isPresent()) {
      object.schema().put("additionalProperties", false);
      Sent more = type.getAnnotation(Sent.class);
      if (more != null) {
        Stream.of(more.examples())
            .forEach(text -> object.schema().withArray("/examples").add(Types.parse(text)));
        List<Field> answered =
            more.answer() == Void.class ? List.of() : shown.get().fields(more.answer());
        for (Field field : answered) {
          if (!known.contains(field.name())) { // requests may have it, but it is ignored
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
        boolean optional = part.getGenericType() instanceof ParameterizedType;
        for (Field each : fields((Class<?>) last(part.getGenericType()))) {
          fields.add(optional ? new Field(each.name(), each.shape(), Optional.of("")) : each);
        }
      } else {
        fields.add(field(part.getName(), part.getGenericType(), part.getAccessor()));
      }
    }
    return fields;
  }

  /**
   * Returns a field or parameter.
   *
   * @param declaration has its annotations
   */
  Field field(String name, Type type, AnnotatedElement declaration) {
    Shape shape = of(type, declaration);
    Default byDefault = declaration.getAnnotation(Default.class);
    if (declaration.isAnnotationPresent(JsonInclude.class)) {
      return new Field(name, shape.orNull(), Optional.empty());
    } else if (byDefault != null && shown.isPresent()) {
      JsonNode value = Types.parse("{\"value\":%s}".formatted(byDefault.value())).path("value");
      shape.schema().set("default", value);
      Place place = Place.parameter(name, new ArrayList<>());
      return new Field(name, shape, Optional.of(shape.reader().read(value, place)));
    }
    boolean optional = type.getTypeName().startsWith(Optional.class.getName()); // or OptionalInt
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
    return (value, place) -> {
      int before = place.errors().size();
      Object[] values = new Object[fields.size()];
      for (int i = 0; i < values.length; i++) {
        Field field = fields.get(i);
        values[i] = field.read(value.path(field.name()), place.field(field.name()));
      }
      if (place.errors().size() > before) {
        return null;
      }
      try {
        return constructor.newInstance(values);
      } catch (ReflectiveOperationException e) {
        if (e.getCause() instanceof InvalidFieldException wrong) {
          return place.field(wrong.field()).refuse(wrong.getMessage());
        }
        throw new IllegalStateException(e);
      }
    };
  }
}
