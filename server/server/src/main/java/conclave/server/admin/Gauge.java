package conclave.server.admin;

import static conclave.server.admin.Readings.dataDisk;
import static conclave.server.admin.Readings.inEnsemble;
import static conclave.server.admin.Readings.keys;
import static conclave.server.admin.Readings.labelled;
import static conclave.server.admin.Readings.leader;
import static conclave.server.admin.Readings.logDisk;
import static conclave.server.admin.Readings.member;
import static conclave.server.admin.Readings.recent;
import static conclave.server.admin.Readings.responses;
import static conclave.server.admin.Readings.server;
import static java.util.Objects.requireNonNullElse;

import conclave.protocol.Zxid;
import conclave.server.admin.ServerView.KeyView;
import conclave.server.admin.ServerView.LeaderView;
import conclave.server.admin.ServerView.MemberView;
import conclave.server.admin.ServerView.Space;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Current values and their sources, with their names in {@code mntr}, and in its order. */
public enum Gauge implements ServerMetric {
  QUORUM_SIZE(Topic.ENSEMBLE, "voters", member(MemberView::voters)),
  WANTED_VOTERS(
      Topic.ENSEMBLE,
      "voters that the Helm chart's release wants; only in its pods",
      now ->
          now.member() == null || now.view().assessment().wantedVoters() == 0
              ? null
              : now.view().assessment().wantedVoters()),
  ENSEMBLE_CONFLICTS(
      Topic.ENSEMBLE,
      "servers with another ensemble id, history or digest; must stay 0",
      inEnsemble(view -> view.conflicts().size())),
  LEADER_UPTIME(
      Topic.ENSEMBLE, "leader: time since it began to serve clients", leader(LeaderView::uptimeMs)),
  LEARNERS(
      Topic.ENSEMBLE, "leader: connected followers and observers", leader(LeaderView::learners)),
  SYNCED_FOLLOWERS(
      Topic.ENSEMBLE, "leader: synchronised followers", leader(LeaderView::syncedFollowers)),
  SYNCED_NON_VOTING_FOLLOWERS(
      Topic.ENSEMBLE,
      "leader: synchronised followers without a vote",
      leader(LeaderView::syncedNonVotingFollowers)),
  SYNCED_OBSERVERS(
      Topic.ENSEMBLE,
      "leader, or follower with observerMasterPort: synchronised observers",
      member(Readings::syncedObservers)),
  PENDING_SYNCS(
      Topic.ENSEMBLE, "leader: sync requests that wait", leader(LeaderView::pendingSyncs)),
  LAST_PROPOSAL_SIZE(
      Topic.ENSEMBLE, "leader: bytes of the last proposal", leader(LeaderView::lastProposalBytes)),
  MAX_PROPOSAL_SIZE(
      Topic.ENSEMBLE,
      "leader: bytes of the largest proposal",
      leader(LeaderView::maxProposalBytes)),
  MIN_PROPOSAL_SIZE(
      Topic.ENSEMBLE,
      "leader: bytes of the smallest proposal",
      leader(LeaderView::minProposalBytes)),
  SILENT_VOTERS(
      Topic.ENSEMBLE,
      "leader: synchronised voters that answer no heartbeats, or whose disk hangs",
      leader(LeaderView::silentVoters)),
  ATTACHED_BACKUPS(
      Topic.ENSEMBLE,
      "leader: backups that receive its transactions",
      leader(LeaderView::attachedBackups)),
  CUT_OFF(
      Topic.ENSEMBLE,
      "1 while no quorum confirms this member's heartbeats",
      inEnsemble(view -> view.isCutOff() ? 1 : 0)),
  LEADER_TIMEOUT_MS(
      Topic.ENSEMBLE,
      "how long a leader may be silent; 0 while syncLimit applies",
      inEnsemble(ServerView::leaderTimeoutMs)),
  AVG_LATENCY(
      Topic.REQUESTS,
      "mean time from the arrival of a request to its answer",
      now -> now.latency().average()),
  MAX_LATENCY(
      Topic.REQUESTS,
      "longest time from the arrival of a request to its answer",
      now -> now.latency().max()),
  MIN_LATENCY(
      Topic.REQUESTS,
      "shortest time from the arrival of a request to its answer",
      now -> now.latency().min()),
  RECENT_P99_LATENCY(
      Topic.REQUESTS,
      "99th percentile of recent requests for znodes; absent without any",
      recent(Summary.READLATENCY, Summary.UPDATELATENCY)),
  RECENT_P99_ETCD_LATENCY(
      Topic.REQUESTS,
      "99th percentile of recent calls for keys; absent without any",
      recent(Summary.ETCD_LATENCY)),
  RECENT_P99_FSYNCTIME(
      Topic.REQUESTS,
      "99th percentile of recent syncs of the log; absent without any",
      recent(Summary.SYNC_PROCESSOR_QUEUE_FLUSH_TIME_MS)),
  NUM_ALIVE_CONNECTIONS(
      Topic.SESSIONS, "connections of clients", server(view -> view.admission().connections())),
  OUTSTANDING_REQUESTS(
      Topic.REQUESTS, "in-flight requests", server(ServerView::outstandingRequests)),
  UPTIME(Topic.SERVER, "milliseconds since the start", server(ServerView::uptimeMs)),
  ZNODE_COUNT(Topic.SERVER, "znodes", server(ServerView::nodeCount)),
  TENANT_COUNT(Topic.SERVER, "tenants that are defined", server(ServerView::tenantCount)),
  WATCH_COUNT(Topic.SERVER, "watches", server(ServerView::watchCount)),
  EPHEMERALS_COUNT(Topic.SERVER, "ephemerals", server(ServerView::ephemeralsCount)),
  APPROXIMATE_DATA_SIZE(
      Topic.SERVER, "bytes of all paths and data", server(ServerView::approximateDataSizeBytes)),
  GLOBAL_SESSIONS(
      Topic.SESSIONS, "sessions of the ensemble", server(ServerView::globalSessionCount)),
  LOCAL_SESSIONS(
      Topic.SESSIONS,
      "local sessions of this server",
      server(view -> requireNonNullElse(view.localSessions(), List.of()).size())),
  OPEN_FILE_DESCRIPTOR_COUNT(
      Topic.SERVER,
      "files and sockets that the process has open",
      server(view -> view.environment().openFileDescriptors())),
  MAX_FILE_DESCRIPTOR_COUNT(
      Topic.SERVER,
      "the limit for open files and sockets",
      server(view -> view.environment().maxFileDescriptors())),
  CONNECTION_DROP_PROBABILITY(
      Topic.SESSIONS,
      "probability that a new connection is dropped",
      server(view -> view.admission().dropProbability())),
  LAST_CLIENT_RESPONSE_SIZE(
      Topic.REQUESTS,
      "bytes of the last reply; -1 before the first",
      responses(SummaryValues::last)),
  MAX_CLIENT_RESPONSE_SIZE(
      Topic.REQUESTS,
      "bytes of the largest reply; -1 before the first",
      responses(SummaryValues::max)),
  MIN_CLIENT_RESPONSE_SIZE(
      Topic.REQUESTS,
      "bytes of the smallest reply; -1 before the first",
      responses(SummaryValues::min)),
  OUTSTANDING_TLS_HANDSHAKE(
      Topic.SESSIONS, "TLS handshakes in progress", server(view -> view.admission().handshakes())),
  UNREAD_BYTES(
      Topic.REQUESTS,
      "memory that counts towards maxUnreadBytes",
      server(view -> view.admission().unread().bytes())),
  MAX_UNREAD_BYTES(
      Topic.REQUESTS,
      "the limit maxUnreadBytes",
      server(view -> view.config().limits().maxUnreadBytes())),
  REQUEST_BYTES(
      Topic.REQUESTS,
      "memory that counts towards maxRequestBytes",
      server(ServerView::requestBytes)),
  MAX_REQUEST_BYTES(
      Topic.REQUESTS,
      "the limit maxRequestBytes",
      server(view -> view.config().limits().clientMemory().requestBytes())),
  MEMORY_BYTES(
      Topic.REQUESTS,
      "memory that counts towards maxMemoryBytes",
      server(view -> view.admission().memory().usedBytes())),
  MAX_MEMORY_BYTES(
      Topic.REQUESTS,
      "the limit maxMemoryBytes",
      server(view -> view.admission().memory().maxBytes())),
  TREE_BYTES(
      Topic.REQUESTS,
      "memory of all znodes and ACLs, which counts towards maxTreeBytes",
      server(ServerView::treeBytes)),
  MAX_TREE_BYTES(
      Topic.REQUESTS,
      "the limit maxTreeBytes, or what keys and other uses of memory leave of it",
      server(ServerView::treeLimitBytes)),
  APPLIED_EPOCH(
      Topic.SERVER, "epoch of the last applied transaction", now -> Zxid.epoch(now.zxid())),
  APPLIED_COUNTER(
      Topic.SERVER,
      "number of the last applied transaction in its epoch",
      now -> Zxid.counter(now.zxid())),
  DATA_DIR_FREE_BYTES(
      Topic.SERVER, "free space on the disk of dataDir", dataDisk(Space::freeBytes)),
  DATA_DIR_TOTAL_BYTES(Topic.SERVER, "size of the disk of dataDir", dataDisk(Space::totalBytes)),
  LOG_DIR_FREE_BYTES(
      Topic.SERVER, "free space on the disk of a separate dataLogDir", logDisk(Space::freeBytes)),
  LOG_DIR_TOTAL_BYTES(
      Topic.SERVER, "size of the disk of a separate dataLogDir", logDisk(Space::totalBytes)),
  UNSYNCED_WRITE_AGE_MS(
      Topic.SERVER,
      "how long the oldest unsynced write has waited for the disk",
      server(ServerView::unsyncedAgeMs)),
  DROPPED_LOG_LINES(
      Topic.SERVER,
      "log lines dropped since the start, because their output was blocked",
      now -> LogQueue.droppedLines()),
  AUDIT_QUEUE_FULL(
      Topic.SERVER, "1 while writes wait for the audit log", now -> LogQueue.isAuditFull() ? 1 : 0),
  HIGH_SEQUENCE_COUNTER(
      Topic.SERVER,
      "the highest counter for sequential names; 0 while all are below half of their range",
      server(SequenceOverflow::highest)),
  PURGE_INTERVAL_HOURS(
      Topic.SERVER,
      "autopurge.purgeInterval; 0 if the server keeps all files",
      server(view -> view.config().purge().intervalHours())),
  DISK_FULL_IN_SECONDS(
      Topic.SERVER,
      "without autopurge, while files grow: time until a disk is full",
      server(view -> view.secondsUntilDiskIsFull().stream().boxed().findAny().orElse(null))),
  CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(
      Topic.SERVER,
      "with TLS: Unix time at which the first of this server's certificates expires",
      server(view -> view.certificateExpiry().map(Instant::getEpochSecond).orElse(null))),
  CLIENT_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(
      Topic.SERVER,
      "Unix time at which the first certificate expires that a client has used here within an hour",
      server(view ->
          view.clientCertificates().stream()
              .findFirst()
              .map(first -> first.expiry().getEpochSecond())
              .orElse(null))),
  DUE_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(
      Topic.SERVER,
      "with TLS: the first expiry among this server's certificates that are due for renewal; 0 if none is",
      server(view ->
          view.certificateExpiry().isEmpty()
              ? null
              : view.dueCertificateExpiry().map(Instant::getEpochSecond).orElse(0L))),
  DUE_CLIENT_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(
      Topic.SERVER,
      "with TLS: the first expiry among clients' certificates that are due for renewal; 0 if none is",
      server(view ->
          view.certificateExpiry().isEmpty()
              ? null
              : view.clientCertificates().stream()
                  .flatMap(each -> each.dueExpiry().stream())
                  .map(Instant::getEpochSecond)
                  .min(Long::compare)
                  .orElse(0L))),
  ETCD_KEYS(Topic.KEYS, "keys", keys(KeyView::keys)),
  ETCD_LEASES(Topic.KEYS, "leases", keys(KeyView::leases)),
  ETCD_WATCHERS(Topic.KEYS, "watchers on this server", keys(KeyView::watchers)),
  ETCD_REVISION(Topic.KEYS, "the last revision", keys(KeyView::revision)),
  ETCD_USED_BYTES(Topic.KEYS, "memory for keys", keys(KeyView::usedBytes)),
  ETCD_QUOTA_BYTES(
      Topic.KEYS,
      "the storage limit for keys that applies while this server leads",
      keys(KeyView::quotaBytes)),
  ETCD_HISTORY_AGE_SECONDS(
      Topic.KEYS,
      "age of the oldest revision that can be watched",
      keys(KeyView::historyAgeSeconds)),
  ETCD_HISTORY_TOO_SHORT(
      Topic.KEYS,
      "1 for ten minutes after a compaction for lack of memory has cancelled a watcher",
      keys(keys -> keys.isHistoryTooShort() ? 1 : 0)),
  ETCD_SPACE_ALARM(
      Topic.KEYS, "1 while writes are refused", keys(keys -> keys.hasSpaceAlarm() ? 1 : 0)),
  QUOTA_COUNT_LIMIT_PER_NAMESPACE(Topic.NAMESPACES, "the quota of znodes", labelled()),
  QUOTA_COUNT_USAGE_PER_NAMESPACE(
      Topic.NAMESPACES, "znodes that count towards the quota", labelled()),
  QUOTA_BYTES_LIMIT_PER_NAMESPACE(Topic.NAMESPACES, "the quota of bytes", labelled()),
  QUOTA_BYTES_USAGE_PER_NAMESPACE(
      Topic.NAMESPACES, "bytes that count towards the quota", labelled()),
  SUBTREE_ZNODES(
      Topic.TENANTS, "znodes in each of the 20 largest children of the root", labelled()),
  SUBTREE_BYTES(Topic.TENANTS, "bytes in each of the 20 largest children of the root", labelled());

  private final Topic topic;
  private final String help;
  private final Readings.Source<Readings> source;

  Gauge(Topic topic, String help, Readings.Source<Readings> source) {
    this.topic = topic;
    this.help = help;
    this.source = source;
  }

  /** Returns null if the server has no such value now. */
  @Nullable Number read(Readings now) {
    return source.read(now);
  }

  @Override
  public Topic topic() {
    return topic;
  }

  @Override
  public Type type() {
    return Type.GAUGE;
  }

  @Override
  public String help() {
    return help;
  }
}
