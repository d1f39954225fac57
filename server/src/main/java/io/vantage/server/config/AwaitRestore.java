package io.vantage.server.config;

/** Which switches wait until the cluster has been restored: the setting {@code await-restore}. */
public enum AwaitRestore {
  /** Those that are new to the cluster, and have drop rules of another one. */
  IF_IT_HAS_DENIALS,
  ALWAYS,
  NEVER
}
