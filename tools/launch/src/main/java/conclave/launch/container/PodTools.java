package conclave.launch.container;

import conclave.admin.connection.Target;
import conclave.launch.LaunchException;
import java.nio.file.Path;
import java.util.List;

/** What a pod of the chart needs from the {@code conclave} command. */
public interface PodTools {
  /** Returns the release's servers, as the commands in this pod reach them. */
  Target servers() throws LaunchException;

  /** Runs {@code conclave restore} with these arguments for the server of this file. */
  void restore(List<String> arguments, Path config) throws LaunchException;
}
