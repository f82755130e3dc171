/**
 * The server's configuration: {@code zoo.cfg} and {@code -Dzookeeper.*} properties.
 *
 * <p>The entry point is {@link conclave.server.config.ZooCfg#load}, which returns an immutable
 * {@link conclave.server.config.ServerConfig} or reports all problems at once. No other package
 * reads system properties that configure the server.
 *
 * <p>{@link conclave.server.config.Settings} declares each setting. Tools that need single settings
 * of a file use {@link conclave.server.config.ConfigFile}.
 *
 * <p>Precedence is ZooKeeper's: an unknown key of the file becomes the property {@code
 * zookeeper.<key>} and <em>replaces</em> one from the command line. The file's own settings
 * (tickTime, dataDir, clientPort, …) can't be set by a property at all.
 */
@NullMarked
package conclave.server.config;

import org.jspecify.annotations.NullMarked;
