package conclave.cli.copy;

import picocli.CommandLine.Command;

/** Copy a subtree within or between ensembles. */
@Command(name = "copy", header = "Copy a subtree within or between ensembles")
public final class CopyCommand {}
