package conclave.server.config;

import conclave.protocol.PeerScheme;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.config.ServerConfig.QuorumAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The {@code server}, {@code group} and {@code weight} lines of {@code zoo.cfg} or the dynamic
 * file.
 */
final class EnsembleLines {

  private static final String SERVER_FORM =
      "use host:quorumPort:electionPort[:participant|:observer][;[address:]clientPort]; separate several addresses by |";

  final SortedMap<Long, EnsembleServer> servers = new TreeMap<>();
  final SortedMap<Long, Set<Long>> groups = new TreeMap<>();
  final SortedMap<Long, Long> weights = new TreeMap<>();

  /** A malformed part of a server line; caught within this class. */
  private static final class Malformed extends Exception {
    private static final long serialVersionUID = 1L;

    Malformed(String allowed) {
      super(allowed);
    }
  }

  /** The settings that decide which lines are valid. */
  record Rules(boolean multiAddressEnabled, boolean hasOnePeerPort) {}

  static EnsembleLines read(SettingLookup options, Rules rules) {
    EnsembleLines lines = new EnsembleLines();
    options.family(Settings.SERVER_N).forEach((id, line) -> lines.server(id, line, rules));
    Map<Long, Long> groupOfServer = new HashMap<>();
    options.family(Settings.GROUP_N).forEach((id, line) -> lines.group(id, line, groupOfServer));
    options.family(Settings.WEIGHT_N).forEach(lines::weight);
    lines.checkGroups(options, groupOfServer);
    return lines;
  }

  private void server(String idText, SettingText line, Rules rules) {
    Long id = number(idText);
    if (id == null) {
      line.refuse("use server.N with a number N");
      return;
    }
    try {
      servers.put(id, parseServer(id, line.text(""), rules));
    } catch (Malformed e) {
      line.refuse(String.valueOf(e.getMessage()));
    }
  }

  private static EnsembleServer parseServer(long id, String text, Rules rules) throws Malformed {
    List<String> halves = splitDroppingEmptyTail(text, ';');
    if (halves.isEmpty() || halves.size() > 2) {
      throw new Malformed(SERVER_FORM);
    }
    List<String> addressTexts = splitDroppingEmptyTail(halves.get(0), '|');
    if (addressTexts.size() > 1 && !rules.multiAddressEnabled() && !rules.hasOnePeerPort()) {
      throw new Malformed("several addresses require multiAddress.enabled=true");
    }
    List<QuorumAddress> addresses = new ArrayList<>();
    Set<Boolean> observerRoles = new LinkedHashSet<>();
    for (String addressText : addressTexts) {
      PeerScheme scheme = rules.hasOnePeerPort() ? PeerScheme.in(addressText) : PeerScheme.UNSTATED;
      List<String> parts = hostAndPorts(addressText.substring(scheme.prefix().length()));
      if (parts.size() < 3 || parts.size() > 4) {
        throw new Malformed(SERVER_FORM);
      }
      QuorumAddress address =
          new QuorumAddress(parts.get(0), port(parts.get(1)), port(parts.get(2)), scheme);
      if (rules.hasOnePeerPort() != (address.quorumPort() == address.electionPort())) {
        throw new Malformed(
            "the quorum port and the election port must "
                + (rules.hasOnePeerPort() ? "be equal with etcdName" : "differ"));
      }
      addresses.add(address);
      if (parts.size() == 4) {
        observerRoles.add(isObserver(parts.get(3)));
      }
    }
    if (addresses.isEmpty()) {
      throw new Malformed(SERVER_FORM);
    }
    if (observerRoles.size() > 1) {
      throw new Malformed("all addresses of a server must have the same role");
    }
    Listener client = halves.size() == 2 ? clientAddress(halves.get(1)) : null;
    return new EnsembleServer(id, List.copyOf(addresses), observerRoles.contains(true), client);
  }

  private static Listener clientAddress(String text) throws Malformed {
    List<String> parts = hostAndPorts(text);
    if (parts.isEmpty() || parts.size() > 2) {
      throw new Malformed(SERVER_FORM);
    }
    int port = port(parts.get(parts.size() - 1));
    // ZooKeeper uses 0.0.0.0 for a missing address, even when it prints the configuration.
    return new Listener(parts.size() == 2 ? parts.get(0) : "0.0.0.0", port);
  }

  /** Splits at colons, except those inside the brackets of an IPv6 address. */
  private static List<String> hostAndPorts(String text) throws Malformed {
    if (!text.startsWith("[")) {
      return splitDroppingEmptyTail(text, ':');
    }
    int end = text.indexOf(']');
    if (end < 0 || end + 1 < text.length() && text.charAt(end + 1) != ':') {
      throw new Malformed("write an IPv6 address as [address]:port");
    }
    List<String> parts = new ArrayList<>();
    parts.add(text.substring(1, end));
    if (end + 2 < text.length()) {
      parts.addAll(splitDroppingEmptyTail(text.substring(end + 2), ':'));
    }
    return parts;
  }

  private static boolean isObserver(String role) throws Malformed {
    return switch (role.trim().toLowerCase(Locale.ROOT)) {
      case "observer" -> true;
      case "participant" -> false;
      default -> throw new Malformed("the role must be participant or observer");
    };
  }

  private static int port(String text) throws Malformed {
    Long port = number(text);
    if (port == null || port < 0 || port > 65535) {
      throw new Malformed("the port must be a number from 0 to 65535; " + SERVER_FORM);
    }
    return port.intValue();
  }

  private void group(String idText, SettingText line, Map<Long, Long> groupOfServer) {
    Long group = idText.startsWith(".") ? number(idText.substring(1)) : null;
    if (group == null) {
      line.refuse("use group.N with a number N");
      return;
    }
    Set<Long> members = new LinkedHashSet<>();
    for (String part : splitDroppingEmptyTail(line.text(""), ':')) {
      Long member = number(part);
      if (member == null) {
        line.refuse("use the ids of the group's servers, separated by colons");
        return;
      }
      Long other = groupOfServer.putIfAbsent(member, group);
      if (other != null) {
        line.refuse(
            "server %s is already in group %s; a server can be in only one group"
                .formatted(member, other));
        return;
      }
      members.add(member);
    }
    groups.put(group, Set.copyOf(members));
  }

  private void weight(String idText, SettingText line) {
    Long server = idText.startsWith(".") ? number(idText.substring(1)) : null;
    if (server == null) {
      line.refuse("use weight.N with a server's id N");
      return;
    }
    SettingType<Long> votes = Settings.WEIGHT_N.type;
    weights.put(server, votes.parser().parse(line, votes.fallback()));
  }

  private void checkGroups(SettingLookup options, Map<Long, Long> groupOfServer) {
    if (groups.isEmpty() && weights.isEmpty()) {
      return;
    }
    for (EnsembleServer server : servers.values()) {
      if (!server.observer() && !groupOfServer.containsKey(server.id())) {
        options.problem(
            "server.%s is in no group; with group or weight lines, every voter needs one"
                .formatted(server.id()));
      }
    }
    groupOfServer.forEach((id, group) -> {
      EnsembleServer server = servers.get(id);
      if ((server == null || server.observer()) && !weights.containsKey(id)) {
        options.problem(
            "group.%s has server %s, but server.%s isn't a participant".formatted(group, id, id));
      }
    });
  }

  private static @Nullable Long number(String text) {
    try {
      return Long.valueOf(text);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static List<String> splitDroppingEmptyTail(String text, char separator) {
    String quoted = Pattern.quote(String.valueOf(separator));
    return text.isEmpty() ? List.of() : List.of(text.split(quoted, 0));
  }
}
