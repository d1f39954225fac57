package io.vantage.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppNewTest {
  @TempDir Path directory;

  @Test
  void shouldWriteAnAppThatPassesItsOwnTest() throws Exception {
    Path project = directory.resolve("project");
    assertThat(Run.execute("app", "new", "my-switch", "--dir", project.toString()).code()).isZero();

    compile(
        project.resolve("src/main/java/org/example/MySwitchApp.java"),
        project.resolve("src/test/java/org/example/MySwitchAppTest.java"));

    URL[] classes = {directory.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
      Class<?> test = loader.loadClass("org.example.MySwitchAppTest");
      Constructor<?> constructor = test.getDeclaredConstructor();
      constructor.setAccessible(true);
      List<Method> tests =
          Stream.of(test.getDeclaredMethods())
              .filter(m -> m.isAnnotationPresent(Test.class))
              .toList();
      assertThat(tests).hasSize(2);
      for (Method method : tests) {
        method.setAccessible(true);
        method.invoke(constructor.newInstance());
      }
    }
  }

  private void compile(Path app, Path test) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    String classPath = System.getProperty("java.class.path");
    String[] arguments = {
      "-proc:none", "-d", directory.toString(), "-cp", classPath, app.toString(), test.toString()
    };
    int code = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments);
    assertThat(code).as(errors.toString(StandardCharsets.UTF_8)).isZero();
  }
}
