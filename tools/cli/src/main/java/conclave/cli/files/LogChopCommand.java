package conclave.cli.files;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.storage.log.LogCopy;
import conclave.storage.log.LogFile;
import conclave.storage.log.LogItem;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "chop",
    header = "Copy a log up to a transaction",
    description =
        "Use this command to return a server to an earlier state: replace the log file with "
            + "the copy, and delete conclave.synced and all later log files, snapshots and key files.",
    footer = {"  conclave log chop --zxid 0x100000020 data/version-2/log.100000001"})
final class LogChopCommand extends FileCommand {
  @Parameters(paramLabel = "FILE", description = "The log file.")
  Path file = Path.of("");

  @Option(
      names = "--zxid",
      required = true,
      paramLabel = "ZXID",
      description = "The last transaction of the copy. The log must contain it.")
  String last = "";

  @Option(
      names = {"-o", "--out"},
      paramLabel = "FILE",
      description = "The copy. Default: FILE.chopped-ZXID.")
  @Nullable Path target;

  @Override
  int run() throws IOException, CommandFailure {
    long zxid = Texts.number("--zxid", last);
    long count = countUpTo(zxid);
    Path to =
        target == null
            ? file.resolveSibling(file.getFileName() + ".chopped-" + Long.toHexString(zxid))
            : target;
    try (LogFile log = LogFile.open(disk(), file);
        LogCopy copy = LogCopy.create(disk(), to, log)) {
      for (long i = 0; i < count; i++) {
        if (log.next() instanceof LogItem.Entry entry) {
          copy.append(entry);
        } else {
          throw new IOException(file + " changed while it was read");
        }
      }
    }
    print(to + " has " + Texts.count(count, "transaction") + " up to " + Texts.hex(zxid) + ".");
    return ExitCode.DONE;
  }

  /** Counts the entries up to this transaction. Fails if one of them is damaged. */
  private long countUpTo(long zxid) throws IOException, CommandFailure {
    long count = 0;
    long seen = -1;
    try (LogFile log = LogFile.open(disk(), file)) {
      LogItem item = log.next();
      while (item instanceof LogItem.Entry entry && seen < zxid) {
        count++;
        seen = entry.zxid();
        if (seen == zxid) {
          return count;
        }
        item = log.next();
      }
      if (item instanceof LogItem.Damage damage) {
        throw new CommandFailure(ExitCode.REFUSED, LogVerifyCommand.describe(file, damage));
      }
    }
    throw new CommandFailure(
        ExitCode.REFUSED,
        file
            + " has no transaction "
            + Texts.hex(zxid)
            + "; \"conclave log dump\" lists its transactions.");
  }
}
