package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives a test the {@link AlertProof} of an alert, and fails the test unless it completes that
 * proof. {@link AlertCoverageTest} can therefore trust the annotation without running the test.
 */
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(Proves.Resolver.class)
@interface Proves {
  /** The alert's name. */
  String value();

  /** JUnit creates one for each test. */
  final class Resolver implements ParameterResolver, AfterTestExecutionCallback {
    private final List<AlertProof> proofs = new ArrayList<>();

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.isAnnotated(Proves.class);
    }

    @Override
    public AlertProof resolveParameter(ParameterContext parameter, ExtensionContext context) {
      proofs.add(new AlertProof(parameter.findAnnotation(Proves.class).orElseThrow().value()));
      return proofs.getLast();
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
      if (context.getExecutionException().isEmpty()) {
        for (AlertProof each : proofs) {
          assertTrue(each.isComplete(), () -> "the test has not seen " + each + " fire and end");
        }
      }
    }
  }
}
