package conclave.cli.key;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyJson;
import conclave.admin.keys.KeyText;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.ValueFile;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "put",
    aliases = "set",
    header = "Create a key, or replace its value",
    description =
        "Without DATA and --file, the value is read from standard input. As in etcd, a key loses "
            + "its lease unless you use --lease or --ignore-lease; the command then names it.",
    footer = {
      "  conclave key put /config/url https://example.org",
      "  conclave key put /config/logo < logo.png"
    })
final class KeyPutCommand extends KeySubcommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DATA",
      description = "The value, as UTF-8. Put -- before a value that begins with a dash.")
  @Nullable String data;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the value from a file, or from standard input (-).")
  @Nullable String file;

  @Option(names = "-b", description = "The value is given in base64.")
  boolean base64;

  @Option(names = "--lease", paramLabel = "ID", description = "Attach this lease, in hexadecimal.")
  @Nullable String lease;

  @Option(names = "--ignore-lease", description = "Keep the lease of an existing key.")
  boolean keepsLease;

  private record Put(String put, String revision) {}

  @Override
  void run(KeyClient client, KeyOutput out) throws CommandFailure {
    KeyRange range = KeyText.key(key);
    long leaseId = leaseId();
    byte[] value = value();
    long revision;
    if (keepsLease) {
      revision =
          client
              .update(range.key(), value)
              .orElseThrow(
                  () -> new CommandFailure(ExitCode.REFUSED, "Key does not exist: " + key));
    } else {
      long former = currentLease(client, range);
      revision = client.put(range.key(), value, leaseId);
      if (former != 0 && leaseId == 0) {
        KeyOutput.note(
            "%s has lost its lease %s, and no longer expires. --ignore-lease keeps a lease."
                .formatted(key, KeyJson.lease(former)));
      }
    }
    if (json) {
      out.json(new Put(KeyText.of(range.key()), Long.toString(revision)));
    }
  }

  /** Returns 0 for none, and for a user who may only write. */
  private static long currentLease(KeyClient client, KeyRange key) {
    try {
      return client.names(key, 1).stream().mapToLong(KeyValue::lease).findFirst().orElse(0);
    } catch (KeyException e) {
      if (e.kind() != KeyException.Kind.FORBIDDEN) {
        throw e;
      }
      return 0;
    }
  }

  private long leaseId() throws CommandFailure {
    if (lease == null) {
      return 0;
    }
    if (keepsLease) {
      throw new CommandFailure(ExitCode.USAGE, "Use either --lease or --ignore-lease.");
    }
    if (!lease.matches("(0x)?\\p{XDigit}{1,16}")) {
      throw new CommandFailure(ExitCode.USAGE, "--lease needs a hexadecimal id, such as 0x1f.");
    }
    return Long.parseUnsignedLong(lease.replace("0x", ""), 16);
  }

  private byte[] value() throws CommandFailure {
    if (data != null && file != null) {
      throw new CommandFailure(ExitCode.USAGE, "--file can't be combined with DATA.");
    }
    byte[] given = data == null ? read() : data.getBytes(UTF_8);
    try {
      return base64
          ? Base64.getDecoder().decode(new String(given, UTF_8).replaceAll("\\s", ""))
          : given;
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, "With -b, the value must be base64.", e);
    }
  }

  private byte[] read() throws CommandFailure {
    byte[] bytes = ValueFile.read(file == null ? "-" : file);
    // An unset variable in a script must not erase the value.
    if (file == null && bytes.length == 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "DATA is missing, and standard input is empty. Use \"\" for no value.");
    }
    return bytes;
  }
}
