package conclave.launch.secure;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyException;
import conclave.client.ConclaveClient;
import conclave.launch.LaunchException;
import conclave.protocol.HostPort;
import java.util.List;

/** The options, the output and the explanations of the command that changes a folder. */
public interface CommandContext {
  /** Returns what the options name; by default, the folder's administrator. */
  Target target(OperatorFolder folder) throws LaunchException;

  /** Returns these servers with the administrator's latest key, whatever the options name. */
  Target asAdministrator(OperatorFolder folder, String servers) throws LaunchException;

  /** Whether an option names the servers. */
  boolean namesServers();

  List<HostPort> listed(Target target) throws LaunchException;

  int timeoutMs() throws LaunchException;

  ConclaveClient connect(Target target) throws LaunchException;

  /** Returns the failure with its exit code, and with more sentences after its message. */
  LaunchException failure(KeyException cause, String more);

  void print(String line);

  void warn(String line);
}
