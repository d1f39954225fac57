package io.vantage.server.cli.base;

/** Exit codes, the same for all commands. */
public final class ExitCode {
  public static final int OK = 0;

  /** The command was valid but failed. */
  public static final int FAILED = 1;

  /** Invalid options, arguments or configuration; nothing was done. */
  public static final int USAGE = 2;

  /** No such switch, replica, partition or other object. */
  public static final int NOT_FOUND = 3;

  /** No replica answered. */
  public static final int UNREACHABLE = 4;

  /** Not done by the deadline; the change may still happen. */
  public static final int TIMEOUT = 5;

  /** The token is missing or does not allow it, or the replica cannot be trusted. */
  public static final int REFUSED = 6;

  private ExitCode() {}

  /** Returns the exit code for the HTTP status of a failed request. */
  static int ofStatus(int status) {
    return switch (status) {
      case 400, 413, 415 -> USAGE;
      case 401, 403 -> REFUSED;
      case 404 -> NOT_FOUND;
      case 503 -> UNREACHABLE;
      case 504 -> TIMEOUT;
      default -> FAILED;
    };
  }
}
