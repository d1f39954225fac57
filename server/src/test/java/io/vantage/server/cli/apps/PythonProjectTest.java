package io.vantage.server.cli.apps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.server.apps.PythonJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PythonProjectTest {
  @TempDir private Path directory;

  private void write(String file, String text) throws IOException {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.writeString(directory.resolve(file), text);
  }

  private PythonProject read(String path) throws IOException {
    return PythonProject.read(List.of(directory.resolve(path)));
  }

  @Test
  void shouldTakePackagesAndDataButNoCachesOrEnvironments() throws IOException {
    List<String> wanted = List.of("data/list.csv", "main.py", "wall/__init__.py");
    for (String file : wanted) {
      write("project/" + file, "");
    }
    for (String file : List.of(".git/HEAD", "wall/__pycache__/a.pyc", "env/pyvenv.cfg")) {
      write("project/" + file, "");
    }

    assertThat(read("project").files().keySet()).containsExactlyElementsOf(wanted);
  }

  @Test
  void shouldNameAnAppAfterItsCodeAndNeverMain() throws IOException {
    write("one/main.py", "'''Like App('other').'''\napp = App('guard')\napp.run()");
    write("two/main.py", "App(NAME).run()");

    assertThat(read("one").name()).isEqualTo("guard");
    assertThatThrownBy(() -> read("two").name()).hasMessageContaining("add --name");
  }

  @Test
  void shouldFindTheScriptThatRunsTheAppOrAskForIt() throws IOException {
    write("project/wall.py", "app.run()");
    write("project/test_wall.py", "app.run()");
    assertThat(read("project").script()).isEqualTo("wall.py");

    write("project/other.py", "app.run()");

    assertThatThrownBy(() -> read("project")).hasMessageContaining("cannot tell which script");
  }

  @Test
  void shouldMakeTheSameJarOfTheSameFiles() throws IOException {
    write("one/main.py", "x");
    write("two/main.py", "x");
    PythonJar.Options options = new PythonJar.Options("guard", 100);

    assertThat(read("one").toJar(options)).isEqualTo(read("two").toJar(options));
  }
}
