/**
 * Turns a container's variables into a server's configuration. Begin with {@link
 * conclave.launch.container.ContainerSetup}.
 *
 * <h2>Kubernetes</h2>
 *
 * <p>A simple Helm chart writes a {@code server.N} line for every pod. After scaling from one
 * replica to three, the two empty pods are then a majority, and can elect a leader without the
 * data. The same happens after the loss of volumes. An empty pod can't tell these cases from a
 * first installation. So the pods ask each other for their state, and change the members by {@code
 * reconfig}. {@code StartPlan} and {@code RunPlan} make these decisions without I/O, so {@code
 * PodPlansTest} can test them with random faults.
 *
 * <p><b>Only pod 0 founds an ensemble,</b> as its only voter, and only after every other pod has
 * answered that it has no data. All other empty pods start with {@code db.autocreate=false}, so
 * they can't vote. An operator may delete the last volume with data, to begin again. The servers of
 * empty pods that still run have learned the old ensemble's list of members, and would give that
 * list to the new ensemble. So these pods restart, and wait until no running server has the old
 * list.
 *
 * <p><b>A pod adds itself when it has caught up, and a Helm hook's job removes members.</b> A pod's
 * own stop hook can't tell a restart from a scale-down, and can't make the release fail. A
 * Kubernetes operator would need permissions in the cluster.
 *
 * <p><b>The znode {@code /zookeeper/conclave-voters} has the wanted number of voters.</b> A pod
 * knows only the replica count from its own start. During a scale-down from five to three, the
 * removed pods would otherwise add themselves again. Only a job lowers the number. A pod may raise
 * it under two conditions, which need no clock:
 *
 * <ul>
 *   <li>No job has written the znode since the pod first read it.
 *   <li>The pod's Helm revision is later than the revision that a scale-down replaces.
 * </ul>
 *
 * <p><b>A removed member moves its data aside before it rejoins.</b> Removed members could
 * otherwise share an outdated configuration, and elect their own leader with it. The pod first
 * waits until its ensemble has a leader, because its volume may have the last copy of the data.
 *
 * <p><b>Jobs have random names, except in {@code helm upgrade}.</b> A name derived from the values
 * would repeat after scaling from three to five and back. The old, finished job would then be
 * mistaken for the new one. Jobs with different names can overlap, so a job exits when it finds the
 * record of a job that has started later.
 *
 * <p><b>A new pod is ready only when it reaches all voters that its leader hears</b> ({@code
 * PeerWait}). Kubernetes stops the next pod as soon as this one is ready, and cluster DNS may still
 * have a restarted pod's old address. Waiting for all voters would delay every start while one is
 * down. {@code minReadySeconds} can't replace the wait, because evictions ignore it.
 *
 * <p><b>Settings are environment variables of the pod.</b> With a shared ConfigMap, a restarting
 * container would get new settings before the rollout reaches it. Only the replica count is in a
 * ConfigMap, so that scaling restarts no pod. A job checks new settings with the server's own
 * parser ({@code SettingsCheck}), because a schema would duplicate its rules.
 *
 * <p><b>The value {@code recover} uses the same code as {@code conclave recover}.</b> A recovery
 * normally names the old ensemble as its predecessor, which stops the old members from voting. The
 * chart omits that if the volume lists other host names, or no members. Such a volume may be a copy
 * whose original still runs.
 *
 * <h2>The image</h2>
 *
 * <p>The image is assembled from Debian's packages, so it can be built without a container engine
 * or a base image. It contains {@code curl} and OpenBSD's {@code nc}, because existing health
 * checks use options that BusyBox lacks. {@code tini} reaps the processes that these checks leave
 * behind. The server's own JVM translates the environment variables of other ZooKeeper images, so
 * no second JVM delays the start. The image has no package manager, so an update of a package needs
 * a rebuild. It lists its packages in {@code /var/lib/dpkg/status.d} for vulnerability scanners.
 */
@NullMarked
package conclave.launch.container;

import org.jspecify.annotations.NullMarked;
