package io.vantage.server.api;

/** Says how a token was created. */
public enum TokenKind {
  /** The administrator's token, from a replica's file. */
  FILE,

  /** The token of an installed app. It is derived from the administrator's, and never stored. */
  APP,

  /**
   * The token of the user who has started the replica with sudo. It is derived from the
   * administrator's, and never stored.
   */
  SUDO,
  /** A token that an administrator has created. */
  ISSUED,

  /** The token in a login link. It can only be exchanged for a session, once. */
  LINK,

  /** The token of a browser. */
  SESSION
}
