package io.vantage.server.openapi;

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
  final Method code;
  private final Shapes sent;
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

    /** Returns the server's own request: the argument {@code context}. */
    Object context();
  }

  /** Reads an argument of the method; null after an error. */
  @FunctionalInterface
  private interface Argument {
    Object read(Request request, ObjectNode parameters, Place whole);
  }

  /**
   * @param target HTTP method and path; one of the route's
   */
  Operation(String tag, Method code, String target, Shapes sent) {
    this.tag = tag;
    this.code = code;
    this.sent = sent;
    this.route = code.getAnnotation(Route.class);
    this.method = target.substring(0, target.indexOf(' '));
    this.path = (target.contains(" /") ? "" : PREFIX) + target.substring(method.length() + 1);
    this.role =
        Optional.ofNullable(code.getAnnotation(Needs.class))
            .map(Needs::value)
            .orElse(method.equals("GET") ? Role.VIEWER : Role.OPERATOR);
    boolean isFirst = target.equals(route.value()[0]);
    this.id = code.getName() + (isFirst ? "" : path.contains("{") ? "OfSwitch" : "OfApi");
    code.setAccessible(true);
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
    synchronized (sent) {
      return new Signature();
    }
  }

  /** What requests consist of. */
  final class Signature {
    final List<Parameter> parameters = new ArrayList<>();
    Optional<Shapes.Field> body = Optional.empty();
    private final List<Argument> arguments = new ArrayList<>();

    private Signature() {
      for (java.lang.reflect.Parameter part : code.getParameters()) {
        if (part.getName().equals("context")) {
          arguments.add((request, values, whole) -> request.context());
        } else if (part.getName().equals("body")) {
          Shapes.Field field = sent.field("body", part.getParameterizedType(), part);
          body = Optional.of(field);
          arguments.add(
              (request, values, whole) -> field.read(request.body(), Place.body(whole.errors())));
        } else if (part.getType().isRecord() && !sent.isDeclared(part.getType())) {
          addGroup(part.getType());
        } else {
          Shapes.Field field = parameter(part.getName(), part.getParameterizedType(), part);
          arguments.add(
              (request, values, whole) ->
                  field.read(values.path(field.name()), whole.field(field.name())));
        }
      }
      if (!route.accepts().equals("application/json")) { // then the method itself reads the body
        Shape text = Shape.text(0, Shape.UNLIMITED);
        body = Optional.of(new Shapes.Field("body", text, Optional.empty()));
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
      Shapes.Field field = sent.field(header == null ? name : header.value(), type, element);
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
    Place whole = Place.parameter("", errors);
    ObjectNode values = JsonNodeFactory.instance.objectNode();
    for (Parameter each : parameters) {
      List<String> texts = request.values(each.in, each.name());
      if (texts.size() > 1 && !each.isList()) {
        whole.field(each.name()).refuse("must be given once, got " + texts.size() + " values");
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
      whole.field(name).refuse("unknown query parameter" + hint);
    }
    return signature().arguments.stream().map(each -> each.read(request, values, whole)).toArray();
  }

  public boolean hasBody() {
    return signature().body.isPresent();
  }

  /** Calls the method. Throws what it throws. */
  public Object call(Object resource, Object[] values) throws Exception {
    try {
      return code.invoke(resource, Arrays.copyOf(values, code.getParameterCount()));
    } catch (InvocationTargetException e) {
      Throwables.throwIfInstanceOf(e.getCause(), Exception.class);
      throw e;
    }
  }

  /** Returns the name of the list in the response; empty if it is not a list. */
  public Optional<String> list() {
    return Collection.class.isAssignableFrom(code.getReturnType())
        ? Optional.of(path.substring(path.lastIndexOf('/') + 1))
        : Optional.empty();
  }

  /** Returns the type of the response; that of an item if it is a list, without the ETag. */
  Type answer() {
    if (route.shows() != void.class) {
      return route.shows();
    } else if (code.getReturnType() == void.class) {
      return String.class;
    }
    return Shapes.last(code.getGenericReturnType());
  }

  /** Returns the statuses of its error responses. */
  Set<Integer> refusals() {
    Set<Integer> all = new TreeSet<>(Ints.asList(route.refusals()));
    all.addAll(role == Role.ANYONE ? List.of(400) : List.of(400, 401, 403));
    if (hasBody()) {
      all.addAll(List.of(413, 415));
    }
    if (signature().parameters.stream().anyMatch(each -> each.name().equals("If-Match"))) {
      all.add(412);
    }
    if (route.passedOn()) {
      all.addAll(List.of(404, 503));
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
