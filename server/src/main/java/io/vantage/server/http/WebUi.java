package io.vantage.server.http;

import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Role;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the web UI at {@code /}, and its files and libraries below {@code /page/}. This class is
 * thread-safe.
 */
public final class WebUi {
  private static final String FOLDER = "/io/vantage/server/page/";
  private static final Pattern FILE =
      Pattern.compile("[a-z0-9-]+(?:\\.min)?\\.(html|css|json|js|svg)");
  private static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "html", "text/html",
          "css", "text/css",
          "json", "application/json",
          "js", "text/javascript",
          "svg", "image/svg+xml");
  private static final String SWAGGER_UI = webJarFolder("org.webjars", "swagger-ui");
  private static final String D3 = webJarFolder("org.webjars.npm", "d3") + "dist/";

  /** The folder of each file that comes from a library. */
  private static final Map<String, String> LIBRARY_FOLDERS =
      Map.of("swagger-ui-bundle.js", SWAGGER_UI, "swagger-ui.css", SWAGGER_UI, "d3.min.js", D3);

  /** The approximate memory that a stream from a jar occupies, whatever the size of the file. */
  private static final int STREAM_BYTES = 64 << 10;

  /**
   * The content security policy. It allows only the web UI's own scripts, but connections to any
   * address. If its replica fails, the web UI looks for another replica, whose address is not known
   * in advance.
   */
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self' http: https:; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  private WebUi() {}

  /**
   * Registers the handlers. The files need no token, because the web UI gets all its data from the
   * API.
   */
  public static void register(RouteTable routes) {
    Authenticator.MinimumRole anyone = new Authenticator.MinimumRole(Role.ANYONE);
    for (String method : List.of("GET", "HEAD")) {
      routes.add(method, "/", anyone, exchange -> serve(exchange, "index.html"));
      routes.add(
          method,
          "/page/{file}",
          anyone,
          exchange -> serve(exchange, exchange.pathParameters().get("file")));
    }
  }

  /** Returns the folder of a WebJar, whose name contains the version. */
  private static String webJarFolder(String group, String name) {
    try (InputStream in =
        WebUi.class.getResourceAsStream(
            "/META-INF/maven/" + group + "/" + name + "/pom.properties")) {
      Properties artifact = new Properties();
      artifact.load(in);
      return "/META-INF/resources/webjars/" + name + "/" + artifact.getProperty("version") + "/";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void serve(HttpExchange exchange, String name) {
    Matcher file = FILE.matcher(name);
    String folder = LIBRARY_FOLDERS.getOrDefault(name, FOLDER);
    InputStream content = file.matches() ? WebUi.class.getResourceAsStream(folder + name) : null;
    if (content == null) {
      throw ApiException.notFound("the web UI has no file " + name);
    }
    exchange.respond(MEDIA_TYPES.get(file.group(1)), content, STREAM_BYTES);
    exchange.setHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY);
    exchange.setHeader("X-Content-Type-Options", "nosniff");
    exchange.setHeader("Referrer-Policy", "no-referrer");
    // Browsers must revalidate the files, because an upgraded replica serves new ones at the same
    // URLs.
    exchange.setHeader("Cache-Control", "no-cache");
  }
}
