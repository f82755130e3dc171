/**
 * Locks, elections, queues and other recipes on a {@link conclave.client.ConclaveClient}, one class
 * each. Every class says what it guarantees when its session is lost. {@code
 * docs/develop/recipes.md} has examples of all, which the tests run.
 *
 * <p>{@code RecipeCalls}, {@code Failure} and {@code Retries} hold the rules that all recipes
 * share. {@code AttemptLoop} repeats acquisitions and waits across lost sessions, up to a time
 * limit. {@link conclave.recipes.Contender} defines the znodes of locks and elections, and {@code
 * ContenderNode} is one contender in a queue.
 */
@NullMarked
package conclave.recipes;

import org.jspecify.annotations.NullMarked;
