package io.vantage.devtools.e2e;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.testbed.lab.ClusterProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Chrome or Chromium without a window, with one page, driven by Selenium. For one thread. */
final class Browser implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();

  private final ChromeDriver driver;
  private final List<String> requests = new ArrayList<>();
  private final List<String> exceptions = new ArrayList<>();

  /**
   * @param profile an empty directory
   */
  Browser(Path profile, int width, int height) throws IOException {
    List<String> programs = programs();
    ChromeOptions options = new ChromeOptions();
    options.setBinary(programs.get(0));
    options.addArguments(
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--disable-dev-shm-usage",
        "--user-data-dir=" + profile,
        "--window-size=" + width + "," + height);
    options.setCapability("goog:loggingPrefs", Map.of(LogType.PERFORMANCE, "ALL"));
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(new File(programs.get(1)))
                .usingAnyFreePort()
                .build(),
            options);
    command("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
    resize(width, height);
  }

  /** Returns the paths of the browser and its driver; fails with what to install. */
  private static List<String> programs() throws IOException {
    Process search =
        new ProcessBuilder("../scripts/find-browser").redirectErrorStream(true).start();
    String answer = new String(search.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    List<String> programs = answer.lines().toList();
    assertThat(programs).as(answer).hasSize(2);
    return programs;
  }

  private JsonNode command(String method, Map<String, Object> parameters) {
    return JSON.valueToTree(driver.executeCdpCommand(method, parameters));
  }

  void resize(int width, int height) {
    command(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Goes to an address, whether it answers or not. */
  void open(String url) {
    command("Page.navigate", Map.of("url", url));
  }

  /** Goes to an address, and runs a script in the new page before the page's own scripts. */
  void open(String url, String script) {
    JsonNode added = command("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
    open(url);
    evaluate("true"); // waits for the new page
    command(
        "Page.removeScriptToEvaluateOnNewDocument",
        Map.of("identifier", added.path("identifier").asString()));
  }

  /** The value of an expression in the page; promises are waited for. */
  JsonNode evaluate(String expression) {
    JsonNode result =
        command(
            "Runtime.evaluate",
            Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
    if (result.has("exceptionDetails")) {
      throw new AssertionError(expression + "\n" + result.path("exceptionDetails"));
    }
    return result.path("result").path("value");
  }

  /**
   * Waits until an expression is true. While a page is loading, it counts as false. If the time
   * runs out, the exception contains the text of the page.
   */
  void await(String what, Duration timeout, String expression) {
    try {
      ClusterProcesses.await(
          what,
          timeout,
          () -> {
            try {
              return evaluate(expression).asBoolean();
            } catch (AssertionError | WebDriverException e) {
              throw new IOException(e);
            }
          });
    } catch (IllegalStateException e) {
      String text = evaluate("document.body.innerText").asString().replaceAll("\\s+", " ");
      throw new IllegalStateException(e.getMessage() + ". The page shows: " + text, e);
    }
  }

  /**
   * Clicks an element once, as soon as it is there, enabled and not covered. Finding and clicking
   * are one step in the page, because live data can move the element at any other time.
   */
  void click(String selector) {
    String clickIfReachable =
        """
        (node => {
          node?.scrollIntoView({block: "center"});
          const {x, y, width, height} = node?.getBoundingClientRect() ?? {};
          if (!node || node.disabled || !node.contains(document.elementFromPoint(x + width / 2, y + height / 2))) return false;
          node.focus();
          node.click();
          return true;
        })(document.querySelector(`%s`))
        """
            .formatted(selector);
    ClusterProcesses.await(
        selector + " to be clickable", TIMEOUT, () -> evaluate(clickIfReachable).asBoolean());
  }

  /** Clicks with the mouse, and runs some code while the button is down. */
  void clickSlowly(String selector, Runnable whilePressed) {
    new Actions(driver).clickAndHold(driver.findElement(By.cssSelector(selector))).perform();
    whilePressed.run();
    new Actions(driver).release().perform();
  }

  /** Presses and releases a key. */
  void press(Keys key) {
    new Actions(driver).sendKeys(key).perform();
  }

  /** Writes where the focus is. */
  void type(String text) {
    new Actions(driver).sendKeys(text).perform();
  }

  /** Everything that assistive technology is shown: role and name. */
  List<JsonNode> accessibleNodes() {
    List<JsonNode> nodes = new ArrayList<>();
    for (JsonNode node : command("Accessibility.getFullAXTree", Map.of()).path("nodes")) {
      if (!node.path("ignored").asBoolean()) {
        nodes.add(node);
      }
    }
    return nodes;
  }

  /**
   * What the page's thread has done since this was first asked: seconds in which it had work, and
   * those of them in which a core ran it.
   */
  record Work(double busySeconds, double ranSeconds) {}

  Work work() {
    command("Performance.enable", Map.of());
    Map<String, Double> metrics = new HashMap<>();
    for (JsonNode metric : command("Performance.getMetrics", Map.of()).path("metrics")) {
      metrics.put(metric.path("name").asString(), metric.path("value").asDouble());
    }
    return new Work(metrics.get("TaskDuration"), metrics.get("ThreadTime"));
  }

  void screenshot(Path file) throws IOException {
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
  }

  /** Addresses that pages have asked for. */
  List<String> requests() throws IOException {
    for (LogEntry entry : driver.manage().logs().get(LogType.PERFORMANCE)) {
      JsonNode message = JSON.readTree(entry.getMessage()).path("message");
      String url = message.at("/params/request/url").asString();
      boolean sent = message.path("method").asString().equals("Network.requestWillBeSent");
      if (sent && url.startsWith("http")) { // others are within the browser
        requests.add(url);
      }
    }
    return requests;
  }

  /**
   * Exceptions that no code of a page has caught, and violations of its content security policy.
   */
  List<String> exceptions() {
    for (LogEntry entry : driver.manage().logs().get(LogType.BROWSER)) {
      if (entry.getMessage().contains("Uncaught")
          || entry.getMessage().contains("Content Security Policy")) {
        exceptions.add(entry.getMessage());
      }
    }
    return exceptions;
  }

  @Override
  public void close() {
    driver.quit();
  }
}
