package io.vantage.cluster.raft.atomix.storage;

import com.google.common.base.MoreObjects;
import com.google.common.base.Throwables;
import java.lang.reflect.Field;
import java.lang.reflect.Method;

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

  /** Finds a field of a class that is not public. */
  static EngineField of(String className, String name) {
    try {
      return of(Class.forName(className), name);
    } catch (ClassNotFoundException e) {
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

  /** Returns a method of the field's type, which need not be public. */
  public Method method(String name, Class<?> parameter) {
    return method(field.getType(), name, parameter);
  }

  /** Returns a method of the engine, which need not be public. */
  public static Method method(Class<?> type, String name, Class<?>... parameters) {
    try {
      Method method = type.getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("not the expected version of the Raft engine", e);
    }
  }

  /** Calls a {@link #method} on the field's value. */
  public void call(Object owner, Method method, Object argument) {
    invoke(get(owner), method, argument);
  }

  /** Calls a {@link #method} on an object of the engine. */
  public static void invoke(Object target, Method method, Object... arguments) {
    try {
      method.invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      Throwables.throwIfUnchecked(MoreObjects.firstNonNull(e.getCause(), e));
      throw new IllegalStateException("not the expected version of the Raft engine", e);
    }
  }
}
