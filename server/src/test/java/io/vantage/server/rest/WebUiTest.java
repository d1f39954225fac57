package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.rest.TestApi.Answer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WebUiTest {
  private static final Pattern LINKED =
      Pattern.compile("(?:src=|href=|from |fetch\\()\"(?:/page|\\.)(/[a-z0-9.-]+\\.[a-z]+)\"");

  private TestApi api;

  @BeforeEach
  void startApi() {
    api = new TestApi();
  }

  @AfterEach
  void stopApi() {
    api.close();
  }

  @Test
  void shouldServeThePageAndEveryFileThatItAsksFor() {
    Answer page = api.send("GET", "/", "");
    assertThat(page.status()).isEqualTo(200);
    assertThat(page.type()).startsWith("text/html");

    Set<String> seen = new HashSet<>();
    Deque<String> texts = new ArrayDeque<>();
    texts.add(page.body().asString());
    texts.add(api.send("GET", "/api/v1/docs", "").body().asString());
    while (!texts.isEmpty()) {
      for (var found : LINKED.matcher(texts.remove()).results().toList()) {
        if (seen.add(found.group(1))) {
          Answer file = api.send("GET", "/page" + found.group(1), "");
          assertThat(file.status()).as(found.group()).isEqualTo(200);
          texts.add(file.body().asString("")); // JSON links to nothing.
        }
      }
    }
    assertThat(seen)
        .contains(
            "/main.js",
            "/style.css",
            "/icon.svg",
            "/force-layout.js",
            "/d3.min.js",
            "/swagger-ui-bundle.js");
  }

  @Test
  void shouldAskNobodyElse() {
    for (String file : Set.of("/", "/page/style.css", "/page/main.js", "/page/api.js")) {
      assertThat(api.send("GET", file, "").body().asString()).as(file).doesNotContain("://");
    }
  }

  @Test
  void shouldNotPermitPagesOfOthersToReadOrToChange() throws Exception {
    for (String method : List.of("GET", "OPTIONS")) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(api.url() + "/api/v1/cluster"))
              .method(method, HttpRequest.BodyPublishers.noBody())
              .header("Origin", "http://example.org")
              .header("Access-Control-Request-Method", "POST")
              .header("Access-Control-Request-Headers", "content-type")
              .build();
      HttpResponse<Void> response =
          HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());

      assertThat(response.headers().map()).doesNotContainKey("access-control-allow-origin");
    }
  }
}
