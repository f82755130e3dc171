/**
 * Recipes under faults with several processes and either server implementation, and together with
 * Curator's recipes.
 *
 * <p>A test extends {@link conclave.compat.recipes.FaultTest}, which provides a shared server and
 * an unused path. {@link conclave.compat.recipes.ActorProcess} is a separate process that can be
 * killed and paused, {@link conclave.harness.FrameRelay} a proxy that loses a chosen request or its
 * reply, and {@link conclave.compat.recipes.Resource} the protected resource, which checks fencing
 * tokens and records overlapping visits.
 *
 * <p>{@link conclave.compat.recipes.FaultTest#atEachStep} repeats a test with a fault at its first
 * request, at its second, and so on, until it ends before the fault.
 */
@org.jspecify.annotations.NullMarked
package conclave.compat.recipes;
