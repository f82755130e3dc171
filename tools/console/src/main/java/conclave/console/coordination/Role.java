package conclave.console.coordination;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The ephemerals by which well-known programs announce their masters and members. Only the end of a
 * path counts, so a chroot or another base path makes no difference.
 */
enum Role {
  HDFS_ACTIVE("HDFS", "active NameNode", true, "/ActiveStandbyElectorLock", RoleFormats::nameNode),
  YARN_ACTIVE(
      "YARN",
      "active ResourceManager",
      true,
      "/ActiveStandbyElectorLock",
      RoleFormats::resourceManager),
  HBASE_MASTER("HBase", "master", true, "/master", RoleFormats::hbaseMaster),
  HBASE_BACKUP(
      "HBase",
      "backup master",
      false,
      "/backup-masters/[^/,]+,\\d+,\\d+",
      RoleFormats::hbaseServer),
  HBASE_REGION_SERVER(
      "HBase", "region server", false, "/rs/[^/,]+,\\d+,\\d+", RoleFormats::hbaseServer),
  KAFKA_CONTROLLER("Kafka", "controller", true, "/controller", RoleFormats::kafkaController),
  KAFKA_BROKER("Kafka", "broker", false, "/brokers/ids/\\d+", RoleFormats::kafkaBroker),
  SOLR_OVERSEER("Solr", "overseer", true, "/overseer_elect/leader", RoleFormats::solrOverseer),
  SOLR_CANDIDATE(
      "Solr",
      "overseer candidate",
      false,
      "/overseer_elect/election/[^/]+-n_\\d+",
      RoleFormats::solrCandidate),
  SOLR_NODE("Solr", "live node", false, "/live_nodes/[^/]+:\\d+_[^/]*", RoleFormats::solrNode),
  /** Old versions have no znode {@code leader} below the shard's. */
  SOLR_SHARD_LEADER(
      "Solr",
      "shard leader",
      true,
      "/collections/[^/]+/leaders/[^/]+(/leader)?",
      RoleFormats::solrShardLeader),
  SOLR_REPLICA(
      "Solr",
      "shard candidate",
      false,
      "/collections/[^/]+/leader_elect/[^/]+/election/[^/]+-n_\\d+",
      RoleFormats::solrCandidate),
  DUBBO_PROVIDER(
      "Dubbo", "provider", false, "/providers/[\\w+.-]+%3A%2F%2F[^/]+", RoleFormats::dubbo),
  DUBBO_CONSUMER(
      "Dubbo", "consumer", false, "/consumers/[\\w+.-]+%3A%2F%2F[^/]+", RoleFormats::dubbo);

  /**
   * What a znode says about its process.
   *
   * @param host with the port; empty if the znode has none
   * @param id the program's name for the process; may be empty
   */
  record Identity(String host, String id) {}

  private static final List<Role> ALL = List.of(values());

  final String application;
  final String noun;

  /** Whether one znode with a fixed name has this role. */
  final boolean isMaster;

  private final Pattern pathEnd;
  private final Function<Participant, Optional<Identity>> format;

  Role(
      String application,
      String noun,
      boolean isMaster,
      String pathEnd,
      Function<Participant, Optional<Identity>> format) {
    this.application = application;
    this.noun = noun;
    this.isMaster = isMaster;
    this.pathEnd = Pattern.compile(pathEnd + "$");
    this.format = format;
  }

  /** Returns the roles that an ephemeral with this path may have. Its data decides. */
  static List<Role> byPath(String path) {
    return ALL.stream().filter(role -> role.pathEnd.matcher(path).find()).toList();
  }

  /** Whether an ephemeral has the path of a master. */
  static boolean mayBeMaster(String path) {
    return ALL.stream().anyMatch(role -> role.isMaster && role.pathEnd.matcher(path).find());
  }

  /** Whether an installation can have thousands of such recipes: one for each shard or service. */
  boolean isNumerous() {
    return compareTo(SOLR_SHARD_LEADER) >= 0;
  }

  /** Returns what the znode says; empty unless it has this role's path and format. */
  Optional<Identity> identify(Participant znode) {
    return pathEnd.matcher(znode.path()).find() ? format.apply(znode) : Optional.empty();
  }
}
