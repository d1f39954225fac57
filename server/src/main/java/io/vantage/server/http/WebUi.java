package io.vantage.server.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.ContentType;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.javalin.security.RouteRole;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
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
  public static void register(RoutesConfig routes, RouteRole anyone) {
    routes.get("/", context -> serve(context, "index.html"), anyone);
    routes.get("/page/{file}", context -> serve(context, context.pathParam("file")), anyone);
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

  private static void serve(Context context, String name) {
    Matcher file = FILE.matcher(name);
    String folder = LIBRARY_FOLDERS.getOrDefault(name, FOLDER);
    InputStream content = file.matches() ? WebUi.class.getResourceAsStream(folder + name) : null;
    if (content == null) {
      throw new NotFoundResponse();
    }
    Transfers.stream(context, content, STREAM_BYTES);
    context.contentType(ContentType.mimeTypeByExtension(file.group(1)));
    context.header("Content-Security-Policy", CONTENT_SECURITY_POLICY);
    context.header("X-Content-Type-Options", "nosniff");
    context.header("Referrer-Policy", "no-referrer");
    // Browsers must revalidate the files, because an upgraded replica serves new ones at the same
    // URLs.
    context.header("Cache-Control", "no-cache");
  }
}
