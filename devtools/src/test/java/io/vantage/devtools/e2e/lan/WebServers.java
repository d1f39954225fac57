package io.vantage.devtools.e2e.lan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * TCP servers in hosts of a network, which answer each line with the name of their host, and their
 * clients. All processes end with the object, or after ten minutes.
 */
final class WebServers implements AutoCloseable {
  private static final String SCRIPT =
      """
      import os, socket, socketserver, sys, time

      class Name(socketserver.StreamRequestHandler):
          def handle(self):
              while self.rfile.readline():
                  self.wfile.write(sys.argv[2].encode() + b"\\n")

      def ask(connection):
          connection.sendall(b"who\\n")
          return connection.recv(100).decode().strip() or "closed"

      def visit(address):
          try:
              with socket.create_connection((address, 80), 2) as connection:
                  return ask(connection)
          except OSError as error:
              return type(error).__name__

      def stay(address, avoided, notes):
          while True:
              connection = socket.create_connection((address, 80), 10)
              if ask(connection) != avoided:
                  break
              connection.close()
          while True:
              began = time.monotonic()
              name = ask(connection)
              with open(notes, "a") as file:
                  file.write(f"{name} {time.monotonic() - began:.3f}\\n")
              time.sleep(0.05)

      if sys.argv[1] == "serve":
          socketserver.ThreadingTCPServer.allow_reuse_address = True
          socketserver.ThreadingTCPServer.daemon_threads = True
          socketserver.ThreadingTCPServer(("", 80), Name).serve_forever()
      elif sys.argv[1] == "visit":
          for _ in range(int(sys.argv[3])):
              name = visit(sys.argv[2])
              print(name)
              if name.endswith(("Error", "timeout")):
                  break
      else:
          stay(*sys.argv[2:])
      """;

  private final Laboratory lab;
  private final Path script;
  private final Path notes;
  private final Map<String, String> processes = new HashMap<>();

  WebServers(Laboratory lab, Path directory, String... hosts) throws IOException {
    this.lab = lab;
    script = Files.writeString(directory.resolve("web.py"), SCRIPT);
    notes = directory.resolve("stay");
    for (String host : hosts) {
      start(host);
    }
  }

  void start(String host) {
    begin(host, "serve " + host);
  }

  void stop(String host) {
    lab.shell(host, "kill " + processes.remove(host) + " || true");
  }

  /** Who answers on so many new connections; ends with the first that fails, and why. */
  List<String> visit(String client, String address, int times) {
    return lab.shell(client, "python3 " + script + " visit " + address + " " + times)
        .lines()
        .toList();
  }

  /** Opens a connection to any but one of the servers and goes on talking over it. */
  void stay(String client, String address, String avoided) {
    begin(client, "stay " + address + " " + avoided + " " + notes);
  }

  /** Who has answered over that connection, each time, and after how many seconds. */
  List<String> answersToWhoStayed() throws IOException {
    return Files.exists(notes) ? Files.readAllLines(notes) : List.of();
  }

  private void begin(String host, String arguments) {
    String log = script + "." + host + ".log";
    String command = "timeout 600 python3 " + script + " " + arguments + " >>" + log + " 2>&1 &";
    processes.put(host, lab.shell(host, command + " echo $!").strip());
  }

  @Override
  public void close() {
    List.copyOf(processes.keySet()).forEach(this::stop);
  }
}
