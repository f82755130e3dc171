/**
 * Several servers on this machine, each in its own process. {@link
 * conclave.launch.ensemble.EnsembleLayout} has their files, and {@link
 * conclave.launch.ensemble.RunningEnsemble} runs them.
 */
@NullMarked
package conclave.launch.ensemble;

import org.jspecify.annotations.NullMarked;
