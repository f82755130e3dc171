package conclave.cli.key;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyJson;
import conclave.admin.keys.KeyText;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.keyspace.KeyValue;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "get",
    header = "Print the value of a key, or the keys and values of a prefix",
    description = "With --prefix, each key is followed by its value, as in etcdctl.",
    footer = {
      "  conclave key get /config/url",
      "  conclave key get --prefix /config/",
      "  conclave key get --raw /config/logo > logo.png"
    })
final class KeyGetCommand extends KeySubcommand {
  @Mixin KeySelection keys = new KeySelection();
  @Mixin ScanOptions scan = new ScanOptions();

  @Option(names = "-b", description = "Print values in base64.")
  boolean base64;

  @Option(names = "-x", description = "Print values in hexadecimal.")
  boolean hex;

  @Option(names = "--raw", description = "Print one value without a newline after it.")
  boolean raw;

  @Override
  void run(KeyClient client, KeyOutput out) throws CommandFailure {
    if (Stream.of(base64, hex, raw, json).filter(isSet -> isSet).count() > 1) {
      throw new CommandFailure(ExitCode.USAGE, "Use only one of -b, -x, --raw and --json.");
    }
    if (raw && keys.isPrefix) {
      throw new CommandFailure(ExitCode.USAGE, "--raw prints one value. Remove --prefix.");
    }
    keys.requireFound(scan.print(client, keys.range(), true, out, key -> print(key, out)));
  }

  private void print(KeyValue key, KeyOutput out) {
    if (json) {
      out.json(KeyJson.of(key, true));
      return;
    }
    if (keys.isPrefix) {
      out.line(KeyText.of(key.key()));
    }
    if (base64) {
      out.line(Base64.getEncoder().encodeToString(key.value()));
    } else if (hex) {
      out.line(HexFormat.of().formatHex(key.value()));
    } else {
      out.bytes(key.value());
      out.text(raw ? "" : "\n");
    }
  }
}
