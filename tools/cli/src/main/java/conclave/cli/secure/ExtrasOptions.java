package conclave.cli.secure;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.secure.Site;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the further names and the data directory of members. */
final class ExtrasOptions {
  @Option(
      names = "--alt-name",
      paramLabel = "NAME",
      order = 70,
      description =
          "A further name or address by which clients connect. May be repeated. Replaces the earlier ones; '' leaves none.")
  @Nullable List<String> altNames;

  @Option(
      names = "--data-dir",
      paramLabel = "PATH",
      order = 71,
      description =
          "The absolute dataDir on the host. Default, and '': data in the member's folder.")
  @Nullable String dataDir;

  boolean isGiven() {
    return altNames != null || dataDir != null;
  }

  /** Returns the earlier values, with those of the given options in their place. */
  Site.Extras over(Site.Extras earlier) throws CommandFailure, LaunchException {
    if (dataDir != null && !dataDir.isEmpty() && !dataDir.startsWith("/")) {
      throw new CommandFailure(ExitCode.USAGE, "--data-dir needs an absolute path.");
    }
    List<String> names = new ArrayList<>();
    for (String name : altNames == null ? earlier.altNames() : altNames) {
      if (!name.isEmpty()) {
        names.add(Site.host(name));
      }
    }
    return new Site.Extras(List.copyOf(names), dataDir == null ? earlier.dataDir() : dataDir);
  }
}
