package io.vantage.model.rule;

import io.vantage.annotation.PublicApi;

/**
 * Says why a flow rule exists. Lists and traces show it, and switches never get it.
 *
 * @param text a phrase such as "path to 00:00:00:00:00:02", or an empty string. Lists replace the
 *     MAC addresses of hosts by their names. It is cut after {@link #MAX_LENGTH} characters
 */
@PublicApi
public record Purpose(Kind kind, String text) {
  public static final int MAX_LENGTH = 200;
  public static final Purpose NONE = requested("");

  /** Tells lists and traces how to treat a rule. */
  public enum Kind {
    /** A user has asked for this rule. Lists leave out all other kinds by default. */
    REQUESTED,

    /** An app has derived the rule, and traces show it. */
    INTERNAL,

    /** The rule only connects other rules, so traces show it only if a packet ends there. */
    PLUMBING,

    /** The rule's packets never arrive. The text says why, and can follow the word "because". */
    REJECTION,

    /** The rule's packets wait in the controller. The text says why, as for a rejection. */
    WAIT
  }

  public Purpose {
    if (text.length() > MAX_LENGTH) {
      text = text.substring(0, text.offsetByCodePoints(MAX_LENGTH + 1, -1));
    }
  }

  public static Purpose requested(String text) {
    return new Purpose(Kind.REQUESTED, text);
  }

  public static Purpose internal(String text) {
    return new Purpose(Kind.INTERNAL, text);
  }

  public static Purpose plumbing(String text) {
    return new Purpose(Kind.PLUMBING, text);
  }

  public static Purpose rejection(String reason) {
    return new Purpose(Kind.REJECTION, reason);
  }
}
