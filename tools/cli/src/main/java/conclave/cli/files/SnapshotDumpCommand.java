package conclave.cli.files;

import conclave.admin.text.DataJson;
import conclave.cli.common.AclText;
import conclave.cli.common.DataText;
import conclave.cli.common.ExitCode;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import conclave.report.json.Inline;
import conclave.report.json.Json;
import conclave.state.StoredStat;
import conclave.storage.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "dump",
    header = "Print the sessions and znodes of a snapshot",
    description =
        "Prints each znode with its kind, data length, version, and its ACL unless that is "
            + "world:anyone:cdrwa. If the file is damaged, everything before the damage is "
            + "printed, and the exit code is 1.",
    footer = {
      "  conclave snapshot dump data/version-2/snapshot.1f",
      "  conclave snapshot dump -d --path /config data/version-2/snapshot.1f",
      "  conclave snapshot dump --json snapshot.1f.gz | jq .path"
    })
final class SnapshotDumpCommand extends FileCommand {
  @Parameters(paramLabel = "FILE", description = "The snapshot.")
  Path file = Path.of("");

  @Option(names = "-d", description = "Also print the data.")
  boolean data;

  @Option(names = "-s", description = "Also print the metadata.")
  boolean stat;

  @Option(names = "--json", description = "Print one JSON object per line.")
  boolean json;

  @Option(
      names = "--path",
      paramLabel = "PATH",
      description = "Only this znode and its descendants, without sessions.")
  @Nullable String top;

  private long nodes;

  @Override
  int run() throws IOException {
    SnapshotFile.open(disk(), file)
        .read(
            new SnapshotFile.Visitor() {
              @Override
              public void session(long id, int timeoutMs) {
                if (top == null) {
                  printSession(id, timeoutMs);
                }
              }

              @Override
              public void node(
                  String path, byte @Nullable [] content, List<Acl> acl, StoredStat stored) {
                if (top == null || TxnFilter.isAtOrBelow(path, top)) {
                  printNode(path, content, acl, stored);
                }
              }

              @Override
              public void digest(long zxid, int version, long digest) {
                if (!json && top == null) {
                  print("digest " + Texts.hex(digest) + " after zxid " + Texts.hex(zxid));
                }
              }
            });
    if (nodes == 0) {
      warn(file + " has no znode " + top + ".");
      return ExitCode.REFUSED;
    }
    return ExitCode.DONE;
  }

  private record ShownSession(String session, int timeoutMs) {}

  private void printSession(long id, int timeoutMs) {
    print(
        json
            ? Json.line(new ShownSession(Texts.hex(id), timeoutMs))
            : "session " + Texts.hex(id) + " timeout=" + timeoutMs + "ms");
  }

  private void printNode(String path, byte @Nullable [] content, List<Acl> acl, StoredStat stored) {
    nodes++;
    if (json) {
      print(Json.line(object(path, content, acl, stored)));
      return;
    }
    print(line(path, content, acl, stored));
    if (stat) {
      statLines(stored, content).forEach(each -> print("  " + each));
    }
  }

  private String line(String path, byte @Nullable [] content, List<Acl> acl, StoredStat stored) {
    StringBuilder line = new StringBuilder(path);
    if (stored.ephemeralOwner() != 0) {
      line.append("  ").append(Texts.kind(stored.ephemeralOwner()));
    }
    line.append("  ").append(length(content)).append(" B  v").append(stored.version());
    if (!acl.equals(Acl.OPEN)) {
      line.append("  ").append(acl.isEmpty() ? "(its ACL is missing)" : AclText.text(acl));
    }
    if (data && content != null) {
      line.append("  ").append(DataText.whole(content));
    }
    return line.toString();
  }

  private static int length(byte @Nullable [] content) {
    return content == null ? 0 : content.length;
  }

  private static List<String> statLines(StoredStat stat, byte @Nullable [] content) {
    return List.of(
        "cZxid = " + Texts.hex(stat.czxid()),
        "ctime = " + Texts.time(stat.ctimeMs()),
        "mZxid = " + Texts.hex(stat.mzxid()),
        "mtime = " + Texts.time(stat.mtimeMs()),
        "pZxid = " + Texts.hex(stat.pzxid()),
        "cversion = " + stat.cversion(),
        "dataVersion = " + stat.version(),
        "aclVersion = " + stat.aversion(),
        "ephemeralOwner = " + Texts.hex(stat.ephemeralOwner()),
        "dataLength = " + length(content));
  }

  private record ShownNode(
      String path,
      String name,
      int dataLength,
      @Inline @Nullable DataJson data,
      String acl,
      String kind,
      String czxid,
      String mzxid,
      String pzxid,
      String ctime,
      String mtime,
      int version,
      int cversion,
      int aversion) {}

  private ShownNode object(
      String path, byte @Nullable [] content, List<Acl> acl, StoredStat stored) {
    return new ShownNode(
        path,
        path.equals(Paths.ROOT) ? "" : Paths.name(path),
        length(content),
        data ? DataJson.of(content) : null,
        AclText.exact(acl),
        Texts.kind(stored.ephemeralOwner()),
        Texts.hex(stored.czxid()),
        Texts.hex(stored.mzxid()),
        Texts.hex(stored.pzxid()),
        Texts.time(stored.ctimeMs()),
        Texts.time(stored.mtimeMs()),
        stored.version(),
        stored.cversion(),
        stored.aversion());
  }
}
