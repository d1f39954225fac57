package io.vantage.server.cli.base;

/** The exit codes, which are the same for all commands. */
public final class ExitCode {
  public static final int OK = 0;

  /** The command was valid but failed. */
  public static final int FAILED = 1;

  /** The options, arguments or configuration are invalid. Nothing was changed. */
  public static final int USAGE = 2;

  /** The switch, replica, partition or other object does not exist. */
  public static final int NOT_FOUND = 3;

  /** No replica answered. */
  public static final int UNREACHABLE = 4;

  /** The command timed out. The change may still take effect. */
  public static final int TIMEOUT = 5;

  /**
   * The token is missing or lacks the required role, or the replica's certificate is not trusted.
   */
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
