package conclave.compat;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** Prints the logs of an ensemble's servers when a test fails, before they are deleted. */
final class EnsembleLogsOnFailure implements TestExecutionExceptionHandler {

  /** A test with ensembles. */
  interface Owner {
    Iterable<Ensemble> ensembles();
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    System.err.println(context.getDisplayName() + " failed: " + failure);
    context
        .getTestInstance()
        .filter(Owner.class::isInstance)
        .map(Owner.class::cast)
        .ifPresent(owner -> owner.ensembles().forEach(one -> System.err.println(one.logs())));
    throw failure;
  }
}
