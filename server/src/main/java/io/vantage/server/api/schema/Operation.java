package io.vantage.server.api.schema;

import static com.google.common.base.Preconditions.checkState;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.vantage.model.Spelling;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** An operation of the API, as a method with a {@link Route} defines it. Thread-safe. */
public final class Operation {
  /** Start of paths that do not begin with a slash. */
  public static final String PREFIX = "/api/v1/";

  public final Route route;

  /** The HTTP method. */
  public final String method;

  /** The path, with the names of its parameters in braces. */
  public final String path;

  /** The least role that may call it. */
  public final Role role;

  final String tag;
  final String id;
  final Method javaMethod;
  private final Shapes requests;
  private final List<Class<?>> groups = new ArrayList<>();
  private final Supplier<Signature> signature = Suppliers.memoize(this::derive);

  /** The part of a request that has a parameter. */
  public enum In {
    PATH,
    QUERY,
    HEADER
  }

  record Parameter(In in, Shapes.Field field) {
    String name() {
      return field.name();
    }

    boolean isRequired() {
      return in == In.PATH || field.absent().isEmpty();
    }

    /** Lists may be given several times, or once with commas. */
    boolean isList() {
      return field.shape().schema().has("items");
    }

    /** Converts texts to JSON; what is not of the expected type stays a string. */
    JsonNode value(List<String> texts) {
      if (isList()) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        texts.forEach(text -> Splitter.on(',').split(text).forEach(list::add));
        return list;
      }
      String text = texts.get(0);
      String type = field.shape().schema().path("type").asText();
      if (type.equals("integer") && Longs.tryParse(text) != null) {
        return LongNode.valueOf(Long.parseLong(text));
      } else if (type.equals("boolean") && text.matches("true|false")) {
        return BooleanNode.valueOf(Boolean.parseBoolean(text));
      }
      return TextNode.valueOf(text);
    }
  }

  /** A request, as the server has received it. */
  public interface Request {
    /** Returns the names of all parameters in the query. */
    Set<String> queryNames();

    /** Returns the values of a parameter; none if it is missing. */
    List<String> values(In in, String name);

    /** Returns the body; a missing node if there is none. */
    JsonNode body();

    /** Returns the unparsed body, which is empty if there is none. */
    byte[] rawBody();
  }

  /** Reads an argument of the method; null after an error. */
  @FunctionalInterface
  private interface Argument {
    Object read(Request request, ObjectNode parameters, InputPath whole);
  }

  /**
   * @param target HTTP method and path; one of the route's
   */
  Operation(String tag, Method javaMethod, String target, Shapes requests) {
    this.tag = tag;
    this.javaMethod = javaMethod;
    this.requests = requests;
    this.route = javaMethod.getAnnotation(Route.class);
    this.method = methodOf(target);
    this.path = pathOf(target);
    this.role = roleOf(javaMethod);
    boolean isFirst = target.equals(route.value()[0]);
    this.id = javaMethod.getName() + (isFirst ? "" : path.contains("{") ? "OfSwitch" : "OfApi");
    javaMethod.setAccessible(true);
  }

  /** Returns the HTTP method in a value of {@link Route}. */
  public static String methodOf(String target) {
    return target.substring(0, target.indexOf(' '));
  }

  /** Returns the absolute path in a value of {@link Route}. */
  public static String pathOf(String target) {
    return (target.contains(" /") ? "" : PREFIX) + target.substring(target.indexOf(' ') + 1);
  }

  /** Returns the lowest role that may call a method with a {@link Route}. */
  public static Role roleOf(Method javaMethod) {
    boolean reads = methodOf(javaMethod.getAnnotation(Route.class).value()[0]).equals("GET");
    return Optional.ofNullable(javaMethod.getAnnotation(RequiresRole.class))
        .map(RequiresRole::value)
        .orElse(reads ? Role.VIEWER : Role.OPERATOR);
  }

  /** Returns the field of a response that holds a list. It is the last part of the path. */
  public static String listName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** Adds a parameter for each component of a record; only before the operation is used. */
  public void with(Class<?> group) {
    groups.add(group);
  }

  /**
   * Returns the signature, which is derived at its first use: all of them would delay the start.
   *
   * @throws IllegalStateException if the method does not fit its route
   */
  Signature signature() {
    return signature.get();
  }

  private Signature derive() {
    synchronized (requests) {
      return new Signature();
    }
  }

  /** What requests consist of. */
  final class Signature {
    final List<Parameter> parameters = new ArrayList<>();
    Optional<Shapes.Field> body = Optional.empty();
    private final List<Argument> arguments = new ArrayList<>();

    private Signature() {
      for (java.lang.reflect.Parameter part : javaMethod.getParameters()) {
        if (part.getType() == byte[].class) {
          body =
              Optional.of(
                  new Shapes.Field("body", Shape.text(0, Shape.UNLIMITED), Optional.empty()));
          arguments.add((request, values, whole) -> request.rawBody());
        } else if (part.isAnnotationPresent(Body.class)) {
          Shapes.Field field = requests.field("body", part.getParameterizedType(), part);
          body = Optional.of(field);
          arguments.add(
              (request, values, whole) ->
                  field.read(request.body(), InputPath.body(whole.errors())));
        } else if (part.isAnnotationPresent(QueryParameters.class)) {
          addGroup(part.getType());
        } else {
          Shapes.Field field = parameter(part.getName(), part.getParameterizedType(), part);
          arguments.add(
              (request, values, whole) ->
                  field.read(values.path(field.name()), whole.field(field.name())));
        }
      }
      groups.forEach(this::addGroup);
      long inPath = parameters.stream().filter(part -> part.in() == In.PATH).count();
      long braces = path.chars().filter(sign -> sign == '{').count();
      checkState(inPath == braces, "%s lacks a parameter of %s", id, path);
    }

    private void addGroup(Class<?> group) {
      List<Shapes.Field> fields = new ArrayList<>();
      for (RecordComponent part : group.getRecordComponents()) {
        fields.add(parameter(part.getName(), part.getGenericType(), part.getAccessor()));
      }
      Shape.Reader reader = Shapes.values(group, fields);
      arguments.add((request, values, whole) -> reader.read(values, whole));
    }

    private Shapes.Field parameter(String name, Type type, AnnotatedElement element) {
      Header header = element.getAnnotation(Header.class);
      In in = header != null ? In.HEADER : path.contains("{" + name + "}") ? In.PATH : In.QUERY;
      Shapes.Field field = requests.field(header == null ? name : header.value(), type, element);
      parameters.add(new Parameter(in, field));
      return field;
    }
  }

  /**
   * Reads the arguments of the method, followed by one for each record that was added. They are
   * invalid if there are errors.
   */
  public Object[] read(Request request, List<FieldError> errors) {
    List<Parameter> parameters = signature().parameters;
    InputPath whole = InputPath.parameter("", errors);
    ObjectNode values = JsonNodeFactory.instance.objectNode();
    for (Parameter each : parameters) {
      List<String> texts = request.values(each.in, each.name());
      if (texts.size() > 1 && !each.isList()) {
        whole.field(each.name()).reject("must be given once, got " + texts.size() + " values");
      }
      if (!texts.isEmpty()) {
        values.set(each.name(), each.value(texts));
      }
    }
    Set<String> known =
        parameters.stream()
            .filter(each -> each.in == In.QUERY)
            .map(Parameter::name)
            .collect(Collectors.toCollection(TreeSet::new));
    String none = "; this operation has none";
    for (String name : Sets.difference(request.queryNames(), known)) {
      String hint = known.isEmpty() ? none : Spelling.hint(name, known);
      whole.field(name).reject("unknown query parameter" + hint);
    }
    return signature().arguments.stream().map(each -> each.read(request, values, whole)).toArray();
  }

  public boolean hasBody() {
    return signature().body.isPresent();
  }

  /** Calls the method. Throws what it throws. */
  public Object call(Object resource, Object[] values) throws Exception {
    try {
      return javaMethod.invoke(resource, Arrays.copyOf(values, javaMethod.getParameterCount()));
    } catch (InvocationTargetException e) {
      Throwables.throwIfInstanceOf(e.getCause(), Exception.class);
      throw e;
    }
  }

  /** Returns the name of the list in the response; empty if it is not a list. */
  public Optional<String> list() {
    return Collection.class.isAssignableFrom(javaMethod.getReturnType())
        ? Optional.of(listName(path))
        : Optional.empty();
  }

  /** Returns the type of the response; that of an item if it is a list, without the ETag. */
  Type responseType() {
    if (!route.produces().equals(Route.JSON)) {
      return String.class;
    }
    return Shapes.last(javaMethod.getGenericReturnType());
  }

  /** Returns the statuses of its error responses. */
  Set<Integer> errors() {
    Set<Integer> all = new TreeSet<>(Ints.asList(route.errors()));
    all.addAll(role == Role.ANYONE ? List.of(400) : List.of(400, 401, 403));
    if (hasBody()) {
      all.addAll(List.of(413, 415));
    }
    if (signature().parameters.stream().anyMatch(each -> each.name().equals("If-Match"))) {
      all.add(412);
    }
    if (route.replicated()) {
      all.addAll(List.of(404, 503, 504));
      if (!method.equals("GET")) {
        all.add(409);
      }
    }
    return all;
  }
}
