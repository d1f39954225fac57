package io.vantage.simulator.junit;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotation;

import io.vantage.simulator.Simulation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** An extension that runs all code of a test, from its constructor on, in one simulation. */
final class SimulationExtension implements InvocationInterceptor, AfterEachCallback {
  private Simulation simulation;

  /** Lets the constructors of outer classes know which nested class is tested. */
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public <T> T interceptTestClassConstructor(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Constructor<T>> constructor,
      ExtensionContext context)
      throws Throwable {
    try {
      return inside(invocation, context);
    } catch (Throwable e) {
      afterEach(context); // JUnit does not call it then
      throw e;
    }
  }

  @Override
  public void interceptBeforeEachMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    inside(invocation, context);
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    inside(invocation, context);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    inside(invocation, context);
  }

  @Override
  public <T> T interceptTestFactoryMethod(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    return inside(invocation, context);
  }

  @Override
  public void interceptDynamicTest(
      Invocation<Void> invocation, DynamicTestInvocationContext test, ExtensionContext context)
      throws Throwable {
    inside(invocation, context);
  }

  @Override
  public void interceptAfterEachMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    inside(invocation, context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (simulation != null) {
      simulation.close();
      simulation = null;
    }
  }

  /**
   * Runs a part of the test in the simulation, which the first part starts: the constructor of the
   * outermost class, or what follows if tests share their instance. It may throw any {@code
   * Throwable}.
   */
  private <T> T inside(Invocation<T> invocation, ExtensionContext context) throws Throwable {
    if (simulation == null) {
      Class<?> type = context.getRequiredTestClass();
      List<Class<?>> outer = context.getEnclosingTestClasses();
      simulation =
          new Simulation(findAnnotation(type, InVirtualTime.class, outer).orElseThrow().seed());
    }
    Throwable[] thrown = new Throwable[1];
    T result =
        simulation.run(() -> {
          try {
            return invocation.proceed();
          } catch (Throwable e) {
            thrown[0] = e;
            return null;
          }
        });
    if (thrown[0] != null) {
      throw thrown[0];
    }
    return result;
  }
}
