package io.vantage.cluster.raft.storage;

import java.lang.reflect.Field;

/**
 * A private field of the engine that a workaround needs. If the engine lacks it, the class that
 * declares this constant fails to load, instead of the workaround failing later.
 */
public record EngineField(Field field) {
  public static EngineField of(Class<?> type, String name) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return new EngineField(field);
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("not the expected version of the Raft engine", e);
    }
  }

  public Object get(Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("not the expected version of the Raft engine", e);
    }
  }

  public void set(Object owner, Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("not the expected version of the Raft engine", e);
    }
  }
}
