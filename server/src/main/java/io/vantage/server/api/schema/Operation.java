package io.vantage.server.api.schema;

import static com.google.common.base.Preconditions.checkState;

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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * An operation of the API, defined by a method that is annotated with {@link Route}. This class is
 * thread-safe.
 */
public final class Operation {
  /** The prefix of every route whose path does not begin with a slash. */
  public static final String PREFIX = "/api/v1/";

  public final Route route;

  /** The HTTP method. */
  public final String method;

  /** The path, with the names of its parameters in braces. */
  public final String path;

  /** The lowest role that may call this operation. */
  public final Role role;

  final String tag;
  final String id;
  final Method javaMethod;
  private final Shapes requestShapes;
  private final List<Class<?>> groups = new ArrayList<>();
  private final Supplier<Signature> signature = Suppliers.memoize(this::deriveSignature);

  /** The part of a request that contains a parameter. */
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

    /**
     * Returns whether this parameter is a list. A client may repeat a list parameter, or separate
     * its values with commas.
     */
    boolean isList() {
      return field.shape().schema().has("items");
    }

    /**
     * Converts the values of this parameter to JSON. A value of the wrong type stays a string,
     * which the reader then rejects.
     */
    JsonNode value(List<String> texts) {
      if (isList()) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        texts.forEach(text -> Splitter.on(',').split(text).forEach(list::add));
        return list;
      }
      String text = texts.get(0);
      String type = field.shape().schema().path("type").asString("");
      if (type.equals("integer") && Longs.tryParse(text) != null) {
        return LongNode.valueOf(Long.parseLong(text));
      } else if (type.equals("boolean") && text.matches("true|false")) {
        return BooleanNode.valueOf(Boolean.parseBoolean(text));
      }
      return StringNode.valueOf(text);
    }
  }

  /** A request, as the server has received it. */
  public interface Request {
    /** Returns the names of all parameters in the query. */
    Set<String> queryNames();

    /** Returns the values of a parameter, or an empty list if the request omits it. */
    List<String> values(In in, String name);

    /** Returns the parsed body, or a {@code MissingNode} if there is no body. */
    JsonNode body();

    /** Returns the unparsed body, which is empty if there is none. */
    byte[] rawBody();
  }

  /**
   * Reads one argument of the Java method from a request. The result is null if the input is
   * invalid.
   */
  @FunctionalInterface
  private interface Argument {
    Object read(Request request, ObjectNode parameters, InputPath root);
  }

  /**
   * Creates the operation for one of the paths of a route.
   *
   * @param target the HTTP method and the path, as written in the {@link Route}
   */
  Operation(String tag, String id, Method javaMethod, String target, Shapes requestShapes) {
    this.tag = tag;
    this.javaMethod = javaMethod;
    this.requestShapes = requestShapes;
    this.route = javaMethod.getAnnotation(Route.class);
    this.method = methodOf(target);
    this.path = pathOf(target);
    this.role = roleOf(javaMethod);
    this.id = id;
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
    boolean reads = methodOf(javaMethod.getAnnotation(Route.class).value()).equals("GET");
    return Optional.ofNullable(javaMethod.getAnnotation(RequiresRole.class))
        .map(RequiresRole::value)
        .orElse(reads ? Role.VIEWER : Role.OPERATOR);
  }

  /**
   * Returns the name of the JSON field that holds the items of a list response. It is the last
   * segment of the path.
   */
  public static String listName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /**
   * Adds a parameter for each component of a record. Call this method only before the operation is
   * first used.
   */
  public void with(Class<?> group) {
    groups.add(group);
  }

  /**
   * Returns the signature. It is derived on first use, because deriving all signatures at once
   * would slow down the start of a replica.
   *
   * @throws IllegalStateException if the parameters of the method do not match its route
   */
  Signature signature() {
    return signature.get();
  }

  private Signature deriveSignature() {
    synchronized (requestShapes) {
      return new Signature();
    }
  }

  /** The parameters and the body that this operation accepts. */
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
          arguments.add((request, values, root) -> request.rawBody());
        } else if (part.isAnnotationPresent(Body.class)) {
          Shapes.Field field = requestShapes.field("body", part.getParameterizedType(), part);
          body = Optional.of(field);
          arguments.add((request, values, root) ->
              field.read(request.body(), InputPath.body(root.errors(), root.aliases())));
        } else if (part.isAnnotationPresent(QueryParameters.class)) {
          addGroup(part.getType());
        } else {
          Shapes.Field field = parameter(part.getName(), part.getParameterizedType(), part);
          arguments.add((request, values, root) ->
              field.read(values.path(field.name()), root.field(field.name())));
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
      arguments.add((request, values, root) -> reader.read(values, root));
    }

    private Shapes.Field parameter(String name, Type type, AnnotatedElement element) {
      Header header = element.getAnnotation(Header.class);
      In in = header != null ? In.HEADER : path.contains("{" + name + "}") ? In.PATH : In.QUERY;
      Shapes.Field field =
          requestShapes.field(header == null ? name : header.value(), type, element);
      parameters.add(new Parameter(in, field));
      return field;
    }
  }

  /**
   * Reads the arguments of the Java method from a request. The result ends with one more element
   * for each record that was passed to {@link #with}. Do not use the result if errors were added to
   * the list.
   */
  public Object[] read(Request request, Aliases aliases, List<FieldError> errors) {
    List<Parameter> parameters = signature().parameters;
    InputPath root = InputPath.parameter("", errors, aliases);
    ObjectNode values = JsonNodeFactory.instance.objectNode();
    for (Parameter each : parameters) {
      List<String> texts = request.values(each.in, each.name());
      if (texts.size() > 1 && !each.isList()) {
        root.field(each.name()).reject("must be given once, got " + texts.size() + " values");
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
    String none = ". This operation has none";
    for (String name : Sets.difference(request.queryNames(), known)) {
      String hint = known.isEmpty() ? none : Spelling.hint(name, known);
      root.field(name).reject("unknown query parameter" + hint);
    }
    return signature().arguments.stream().map(each -> each.read(request, values, root)).toArray();
  }

  public boolean hasBody() {
    return signature().body.isPresent();
  }

  /** Calls the Java method on a resource, and rethrows any exception of that method. */
  public Object call(Object resource, Object[] values) throws Exception {
    try {
      return javaMethod.invoke(resource, Arrays.copyOf(values, javaMethod.getParameterCount()));
    } catch (InvocationTargetException e) {
      Throwables.throwIfInstanceOf(e.getCause(), Exception.class);
      throw e;
    }
  }

  /** Returns the name of the JSON field that holds the list, if the response is a list. */
  public Optional<String> list() {
    return Collection.class.isAssignableFrom(javaMethod.getReturnType())
        ? Optional.of(listName(path))
        : Optional.empty();
  }

  /**
   * Returns the type of the response. For a list or a {@link Tagged} value, this is the type of the
   * wrapped items.
   */
  Type responseType() {
    if (!route.produces().equals(Route.JSON)) {
      return String.class;
    }
    return Shapes.last(javaMethod.getGenericReturnType());
  }

  /** Returns the HTTP statuses of all error responses that this operation can send. */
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
