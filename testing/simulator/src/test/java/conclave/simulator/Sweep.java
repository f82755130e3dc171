package conclave.simulator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test with several seeds, or with a fault at several points. {@code mvn verify} runs only
 * the first value, and the profile {@code full} runs all.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("sweep")
@ParameterizedTest(allowZeroInvocations = true)
@ArgumentsSource(Sweep.Values.class)
@interface Sweep {
  int[] value();

  /** Provides the values for the level of this run. */
  final class Values implements ArgumentsProvider {
    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      int[] values = context.getRequiredTestMethod().getAnnotation(Sweep.class).value();
      return ofLevel(Arrays.stream(values).boxed()).map(Arguments::of);
    }

    static <T> Stream<T> ofLevel(Stream<T> values) {
      if (System.getProperty("conclave.test.excluded", "").contains("full")) {
        return values.limit(1);
      }
      boolean firstHasRun = System.getProperty("conclave.test.included", "").contains("sweep");
      return values.skip(firstHasRun ? 1 : 0);
    }
  }
}
