package io.vantage.cluster.raft.storage;

import java.lang.reflect.Field;

/**
 * Gives a workaround access to a private field of the engine. Keep instances in static constants.
 * If another version of the engine lacks the field, the class with the constant fails to load, so
 * the problem is noticed at once.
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
