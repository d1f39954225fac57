package io.vantage.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.primitives.Ints;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Json;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Header;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.api.schema.QueryParameters;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import io.vantage.server.api.schema.Tagged;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/** Turns one call of an API method into an HTTP request, and the response into its result. */
final class ApiCall {
  private final Method method;
  private final Route route;
  private final String httpMethod;
  private final StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
  private final Map<String, String> headers = new HashMap<>();
  private String path;
  private byte[] body = new byte[0];

  ApiCall(Method method, Object[] arguments, Optional<Commit> minIndex) {
    this.method = method;
    this.route = method.getAnnotation(Route.class);
    this.httpMethod = Operation.methodOf(route.value());
    this.path = Operation.pathOf(route.value());
    Parameter[] parameters = method.getParameters();
    for (int i = 0; i < parameters.length; i++) {
      Parameter parameter = parameters[i];
      Optional<?> value =
          arguments[i] instanceof Optional<?> optional ? optional : Optional.of(arguments[i]);
      value.ifPresent(present -> bind(parameter, present));
    }
    if (httpMethod.equals("GET") && route.replicated()) {
      minIndex.ifPresent(commit -> query.add("minIndex=" + commit));
    }
  }

  private void bind(Parameter parameter, Object value) {
    String placeholder = "{" + parameter.getName() + "}";
    if (parameter.isAnnotationPresent(Body.class)) {
      body = value instanceof byte[] raw ? raw : Json.write(value);
    } else if (parameter.isAnnotationPresent(Header.class)) {
      headers.put(parameter.getAnnotation(Header.class).value(), value.toString());
    } else if (parameter.isAnnotationPresent(QueryParameters.class)) {
      Json.MAPPER
          .valueToTree(value)
          .forEachEntry((name, each) -> query.add(name + "=" + encode(each)));
    } else if (path.contains(placeholder)) {
      path = path.replace(placeholder, encode(Json.MAPPER.valueToTree(value)));
    } else {
      query.add(parameter.getName() + "=" + encode(Json.MAPPER.valueToTree(value)));
    }
  }

  /** Encodes a value for a URL. A list becomes {@code a,b}, and a match {@code a=1,b=2}. */
  private static String encode(JsonNode value) {
    Stream<String> parts =
        value.isObject()
            ? value
                .propertyStream()
                .map(field -> field.getKey() + "=" + field.getValue().asString(""))
            : value.isArray()
                ? value.valueStream().map(JsonNode::asString)
                : Stream.of(value.asString(""));
    return URLEncoder.encode(parts.collect(joining(",")), UTF_8).replace("+", "%20");
  }

  /** Returns the path and the query. */
  String target() {
    return path + query;
  }

  boolean needsToken() {
    return Operation.roleOf(method) != Role.ANYONE;
  }

  /** Returns whether the response is a stream or a file, which any replica can serve. */
  boolean isDownload() {
    return !route.produces().equals(Route.JSON);
  }

  void prepare(HttpURLConnection connection) throws IOException {
    connection.setRequestMethod(httpMethod);
    connection.setRequestProperty("Accept", route.produces());
    headers.forEach(connection::setRequestProperty);
    if (body.length > 0) {
      connection.setDoOutput(true);
      connection.setRequestProperty("Content-Type", route.consumes()[0]);
      // Without this, Java repeats a POST if the connection breaks, and may add an intent twice.
      connection.setFixedLengthStreamingMode(body.length);
    }
  }

  void sendBody(HttpURLConnection connection) throws IOException {
    if (body.length > 0) {
      connection.getOutputStream().write(body);
    }
  }

  boolean isSuccess(int status) {
    return Ints.contains(route.statuses(), status);
  }

  /** Returns the result of the method. If that is a stream, the caller must close it. */
  Object readResponse(HttpURLConnection connection) throws IOException {
    InputStream stream =
        connection.getResponseCode() < 400
            ? connection.getInputStream()
            : connection.getErrorStream();
    Class<?> type = method.getReturnType();
    if (type == InputStream.class) {
      return stream;
    }
    try (stream) {
      JavaType result = Json.MAPPER.constructType(method.getGenericReturnType());
      if (type == List.class) { // A long list is parsed while the replica still writes it.
        return Json.MAPPER.readerFor(result).at("/" + Operation.listName(path)).readValue(stream);
      }
      byte[] bytes = stream.readAllBytes();
      if (type == RawResponse.class) {
        if (bytes.length < connection.getContentLengthLong()) {
          throw new IOException("the response is incomplete");
        }
        return new RawResponse(connection.getContentType(), bytes);
      } else if (type == Tagged.class) {
        return new Tagged<>(
            connection.getHeaderField("ETag"),
            Json.MAPPER.readValue(bytes, result.containedType(0)));
      }
      return Json.MAPPER.readValue(bytes, result);
    } catch (JacksonException e) {
      if (e.getCause() instanceof IOException broken) {
        throw broken;
      }
      throw e;
    }
  }
}
