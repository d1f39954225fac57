package io.vantage.devtools.e2e.lan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A host that sends UDP datagrams back, and clients whose datagrams need several frames each. The
 * host's process ends with the object, or after ten minutes.
 */
final class LargeDatagrams implements AutoCloseable {
  private static final String SCRIPT =
      """
      import socket, sys

      where, port = sys.argv[1], int(sys.argv[2])
      end = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      if where == "serve":
          end.bind(("", port))
          while True:
              end.sendto(*end.recvfrom(65535))
      end.settimeout(1)
      end.sendto(bytes(4000), (where, port))
      try:
          print(len(end.recv(65535)))
      except TimeoutError:
          print(0)
      """;

  private final Laboratory lab;
  private final String host;
  private final String script;
  private final String process;

  LargeDatagrams(Laboratory lab, Path directory, String host, int port) throws IOException {
    this.lab = lab;
    this.host = host;
    script = "python3 " + Files.writeString(directory.resolve("datagrams.py"), SCRIPT);
    String serve = "timeout 600 " + script + " serve " + port + " >/dev/null 2>&1 & echo $!";
    process = lab.shell(host, serve).strip();
  }

  /** Whether a client gets back what it sends, whole, within a second. */
  boolean isAnswered(String client, String address, int port) {
    return lab.shell(client, script + " " + address + " " + port).strip().equals("4000");
  }

  @Override
  public void close() {
    lab.shell(host, "kill " + process + " || true");
  }
}
