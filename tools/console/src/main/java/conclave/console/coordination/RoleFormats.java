package conclave.console.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import conclave.console.coordination.Role.Identity;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes the names and the data of each {@link Role}. A result is empty for another format. */
final class RoleFormats {
  private static final ByteString HBASE_MAGIC = ByteString.copyFromUtf8("PBUF");
  private static final Pattern SOLR_CANDIDATE = Pattern.compile("-?\\d+-(.+)-n_\\d+");
  private static final Pattern SOLR_NODE = Pattern.compile("(.+?:\\d+)_.*");
  private static final Pattern URL_HOST = Pattern.compile("[^:]+://(?:[^/?]*@)?([^/?]*)");
  private static final Pattern DUBBO_APPLICATION = Pattern.compile(".*?[?&]application=([^&]*)");

  private RoleFormats() {}

  /** {@code ActiveNodeInfo}: 1 the nameservice, 2 the NameNode's id, 3 its host, 4 its port. */
  static Optional<Identity> nameNode(Participant znode) {
    UnknownFieldSet info = message(ByteString.copyFrom(znode.data()));
    return address(info, 3, 4).map(host -> new Identity(host, bytes(info, 2).toStringUtf8()));
  }

  /** {@code ActiveRMInfoProto}: 1 the cluster, 2 the ResourceManager's id. It has no host. */
  static Optional<Identity> resourceManager(Participant znode) {
    UnknownFieldSet info = message(ByteString.copyFrom(znode.data()));
    return info.asMap().keySet().equals(Set.of(1, 2))
        ? Optional.of(new Identity("", bytes(info, 2).toStringUtf8()))
        : Optional.empty();
  }

  /**
   * Optionally 0xff, a length and the writer's id; then {@code PBUF} and a {@code Master}, whose
   * field 1 is a {@code ServerName}: 1 the host, 2 the port.
   */
  static Optional<Identity> hbaseMaster(Participant znode) {
    ByteString data = ByteString.copyFrom(znode.data());
    int headBytes = 1 + Integer.BYTES;
    if (data.size() > headBytes && data.byteAt(0) == (byte) 0xff) {
      long idBytes = Integer.toUnsignedLong(ByteBuffer.wrap(znode.data()).getInt(1));
      data = data.substring((int) Math.min(data.size(), headBytes + idBytes));
    }
    if (!data.startsWith(HBASE_MAGIC)) {
      return Optional.empty();
    }
    UnknownFieldSet master = message(data.substring(HBASE_MAGIC.size()));
    return address(message(bytes(master, 1)), 1, 2).map(host -> new Identity(host, ""));
  }

  /** The name is {@code HOST,PORT,START}. */
  static Optional<Identity> hbaseServer(Participant znode) {
    String name = znode.name();
    return Optional.of(
        new Identity(name.substring(0, name.lastIndexOf(',')).replace(',', ':'), ""));
  }

  /** The data names only the broker, whose own znode has the host. */
  static Optional<Identity> kafkaController(Participant znode) {
    return znode.json().get("brokerid") instanceof Number id
        ? Optional.of(new Identity("", id.toString()))
        : Optional.empty();
  }

  /** {@code host} is null without a plain-text listener. */
  static Optional<Identity> kafkaBroker(Participant znode) {
    var broker = znode.json();
    if (broker.get("host") instanceof String host) {
      return Optional.of(new Identity(host + ":" + broker.get("port"), znode.name()));
    }
    return broker.get("endpoints") instanceof List<?> endpoints && !endpoints.isEmpty()
        ? group(URL_HOST, endpoints.get(0)).map(host -> new Identity(host, znode.name()))
        : Optional.empty();
  }

  /** {@code id} is the name of the leading candidate's znode. */
  static Optional<Identity> solrOverseer(Participant znode) {
    return group(SOLR_CANDIDATE, znode.json().get("id")).map(RoleFormats::solrName);
  }

  /** The name is {@code SESSION-NAME-n_NUMBER}, with the name of a node or of a replica. */
  static Optional<Identity> solrCandidate(Participant znode) {
    return group(SOLR_CANDIDATE, znode.name()).map(RoleFormats::solrName);
  }

  static Optional<Identity> solrNode(Participant znode) {
    return Optional.of(solrName(znode.name()));
  }

  static Optional<Identity> solrShardLeader(Participant znode) {
    var leader = znode.json();
    return group(SOLR_NODE, leader.get("node_name"))
        .map(host -> new Identity(host, Objects.toString(leader.get("core"), "")));
  }

  /** A node's name is {@code HOST:PORT_CONTEXT}. */
  private static Identity solrName(String name) {
    return group(SOLR_NODE, name)
        .map(host -> new Identity(host, ""))
        .orElse(new Identity("", name));
  }

  /** The name is a percent-encoded URL. */
  static Optional<Identity> dubbo(Participant znode) {
    try {
      String url = URLDecoder.decode(znode.name(), UTF_8);
      return group(URL_HOST, url)
          .map(host -> new Identity(host, group(DUBBO_APPLICATION, url).orElse("")));
    } catch (IllegalArgumentException notEncoded) {
      return Optional.empty();
    }
  }

  private static Optional<String> group(Pattern pattern, @Nullable Object text) {
    Matcher match = pattern.matcher(Objects.toString(text, ""));
    return match.lookingAt() ? Optional.of(match.group(1)) : Optional.empty();
  }

  private static UnknownFieldSet message(ByteString bytes) {
    try {
      return UnknownFieldSet.parseFrom(bytes);
    } catch (InvalidProtocolBufferException otherFormat) {
      return UnknownFieldSet.getDefaultInstance();
    }
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    return message.getField(field).getLengthDelimitedList().stream()
        .findFirst()
        .orElse(ByteString.EMPTY);
  }

  private static Optional<String> address(UnknownFieldSet message, int hostField, int portField) {
    String port =
        message.getField(portField).getVarintList().stream()
            .findFirst()
            .map(number -> ":" + number)
            .orElse("");
    return Optional.of(bytes(message, hostField).toStringUtf8())
        .filter(host -> !host.isEmpty())
        .map(host -> host + port);
  }
}
