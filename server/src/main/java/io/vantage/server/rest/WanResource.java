package io.vantage.server.rest;

import static java.util.Objects.requireNonNullElse;

import com.google.common.net.UrlEscapers;
import io.vantage.server.openapi.Description;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Optional;

/**
 * Passes requests on to the emulator of the wide-area network, if there is one, so that the web
 * page and other clients can reach it through this API. Uses {@link HttpURLConnection}, because
 * creating the newer HTTP client would take a tenth of a replica's startup time.
 */
@Description("The emulated wide-area network, if there is one.")
final class WanResource implements WideArea {
  private static final int PATIENCE_MILLIS = 3000;

  private final Optional<URI> emulator;

  WanResource(ApiContext backend) {
    emulator = backend.settings().http().wan();
  }

  @Override
  public WideAreaAnswer getWideArea() {
    return ask("GET", "", new byte[0]);
  }

  @Override
  public WideAreaAnswer putWideAreaEnd(String end, WideAreaEndSent change) {
    return ask("PUT", "/ends/" + encoded(end), Json.write(change));
  }

  @Override
  public WideAreaAnswer putWideAreaPath(String a, String b, WideAreaPathSent change) {
    return ask("PUT", "/paths/" + encoded(a) + "/" + encoded(b), Json.write(change));
  }

  @Override
  public WideAreaAnswer healWideArea() {
    return ask("DELETE", "/disturbances", new byte[0]);
  }

  private static String encoded(String end) {
    return UrlEscapers.urlPathSegmentEscaper().escape(end);
  }

  private WideAreaAnswer ask(String method, String path, byte[] body) {
    URI base =
        emulator.orElseThrow(
            () ->
                Problem.notFound("this replica is not in an emulated network (http.wan is empty)"));
    try {
      HttpURLConnection connection =
          (HttpURLConnection) base.resolve("/api/v1/wan" + path).toURL().openConnection();
      connection.setConnectTimeout(PATIENCE_MILLIS);
      connection.setReadTimeout(PATIENCE_MILLIS);
      connection.setRequestMethod(method);
      if (body.length > 0) {
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.getOutputStream().write(body);
      }
      if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
        return Json.read(connection.getInputStream().readAllBytes(), WideAreaAnswer.class);
      }
      InputStream refusal =
          requireNonNullElse(connection.getErrorStream(), InputStream.nullInputStream());
      throw Problem.of(Json.read(refusal.readAllBytes(), Problem.ProblemAnswer.class));
    } catch (IOException | UncheckedIOException e) {
      throw Problem.unavailable("the emulated network at " + base + " does not answer");
    }
  }
}
