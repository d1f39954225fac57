package io.vantage.apps.facts;

/**
 * If hosts times switches exceeds this number, switches get the rules for a host only on demand.
 */
public record RuleLimit(int maxRules) {
  /** The limit that holds if none is published. */
  public static final RuleLimit DEFAULT = new RuleLimit(20_000);
}
