# shellcheck shell=bash
# Situations of the pages on running servers, and on incidents.

member_lines=(initLimit=10 syncLimit=5 autopurge.purgeInterval=1
  server.1=zk1:2888:3888 server.2=zk2:2888:3888 server.3=zk3:2888:3888)

# Like three_members, but zk3 leads, and stays the leader on a busy machine.
zk3_leads() {
  local id
  new_hosts
  for id in 1 2 3; do
    configure "zk$id" "${member_lines[@]}" leaderTimeoutMs=8000 "$@"
    on "zk$id" "echo $id >/var/lib/conclave/myid"
  done
  # Of two empty servers, the one with the higher id wins.
  start_servers zk2 zk3
  await_serving zk2 zk3
  start_servers zk1
  await_serving zk1
}

# Like zk3_leads, with the super user whose credentials are in super.txt on the host admin.
zk3_leads_with_super_user() {
  local digest
  digest=$(printf super:secret | openssl sha1 -binary | base64)
  zk3_leads "DigestAuthenticationProvider.superDigest=super:$digest" "$@"
  on admin 'echo digest:super:secret >super.txt'
}

# Gives the host $2 the zoo.cfg that the operator wrote for $1, before its server changed it.
configure_like() {
  on "$1" 'cd /etc/conclave; cat zoo.cfg.bak 2>/dev/null || cat zoo.cfg' | on "$2" 'cat >/etc/conclave/zoo.cfg'
}

# Runs the Python statements $2 on the host $1, with "zk" as a client of zk1.
with_kazoo() {
  printf '%s\n' 'import time' 'from kazoo.client import KazooClient' 'zk = KazooClient("zk1:2181", timeout=30)' \
    'zk.start(120)' "$2" 'zk.stop()' | on "$1" 'python3 -'
}

# Like with_kazoo, but the statements continue until their host is powered off.
with_kazoo_in_background() {
  power_on "$1"
  with_kazoo "$@" >/dev/null 2>&1 &
}

# Creates /app/config. When this returns, zk3 has it.
application_has_data() {
  with_kazoo app1 'zk.create("/app/config", b"v1", makepath=True)'
  eventually on admin 'conclave get --server zk3:2181 /app/config'
}

# Changes /app/config on zk3.
application_has_more_data() {
  on app1 'conclave set --server zk3:2181 /app/config v2'
}

# Creates /jobs with 2,000 children.
jobs_have_piled_up() {
  with_kazoo app1 'zk.create("/jobs")
for result in [zk.create_async("/jobs/job-%06d" % i) for i in range(2000)]: result.get()'
}

# A client on app1 lists /jobs in a loop.
client_polls_jobs() {
  jobs_have_piled_up
  with_kazoo_in_background app1 'while True: zk.get_children("/jobs"); time.sleep(0.01)'
}

# A client on app1 writes to /billing, which its ACL doesn't allow.
client_lacks_permission() {
  with_kazoo app1 'from kazoo.security import READ_ACL_UNSAFE
zk.create("/billing", acl=READ_ACL_UNSAFE)
for result in [zk.set_async("/billing", b"x") for i in range(75)]: result.wait()'
}

# A client on app2 holds an ephemeral, and its machine fails.
lock_holder_fails() {
  with_kazoo_in_background app2 'zk.create("/locks/billing", ephemeral=True, makepath=True); time.sleep(3600)'
  eventually with_kazoo app1 'zk.get("/locks/billing")'
  power_off app2
}

# Restarts zk2 on the data of another ensemble.
zk2_gets_a_foreign_volume() {
  configure zk4 initLimit=10 syncLimit=5 standaloneEnabled=false server.4=zk4:2888:3888
  on zk4 'echo 4 >/var/lib/conclave/myid; zkServer.sh start; conclave create --wait 2m /other; zkServer.sh stop'
  on zk2 'zkServer.sh stop; rm -r /var/lib/conclave/version-2'
  copy_between zk4 /var/lib/conclave/version-2 zk2 /var/lib/conclave
  start_servers zk2
}

# Restarts zk2 with a library that stops its syncs, and writes. Unlike a frozen file system, that needs no clean-up.
disk_of_zk2_hangs() {
  printf '%s\n' '#include <sys/syscall.h>' '#include <unistd.h>' \
    'int fdatasync(int fd) { while (!access("/tmp/hang", F_OK)) sleep(1); return syscall(SYS_fdatasync, fd); }' |
    on zk2 'gcc -shared -fPIC -o /tmp/hang.so -x c -'
  on zk2 'LD_PRELOAD=/tmp/hang.so zkServer.sh restart'
  await_serving zk2
  on zk2 'touch /tmp/hang'
  with_kazoo app1 'zk.create("/app")'
}

# Writes ZooKeeper's zoo.cfg into the home directory of the host $1, with the further lines $2...
zookeepers_configuration() {
  printf '%s\n' dataDir=/var/lib/zookeeper clientPort=2181 tickTime=2000 "${member_lines[@]}" "${@:2}" |
    on "$1" 'cat >zoo.cfg'
}

# New hosts with an ensemble of Apache ZooKeeper, in which zk3 leads.
three_zookeepers() {
  local id jars
  new_hosts
  mkdir -p /run/opt/shared/zookeeper
  mapfile -t jars < <(tr : '\n' <<<"$TEST_CLASS_PATH" | grep -E '/(zookeeper|metrics-core|commons-io)-[^/]*[.]jar$')
  install -m 644 "${jars[@]}" /run/opt/conclave/lib/{slf4j-api,snappy-java,netty}-*.jar /run/opt/shared/zookeeper
  for id in 3 2 1; do
    as_root_on "zk$id" 'install -d -o conclave /etc/zookeeper'
    zookeepers_configuration "zk$id"
    on "zk$id" "mv zoo.cfg /etc/zookeeper; mkdir /var/lib/zookeeper; echo $id >/var/lib/zookeeper/myid"
    on "zk$id" "java -XX:TieredStopAtLevel=1 -Dzookeeper.admin.enableServer=false -cp '/opt/shared/zookeeper/*' \
      org.apache.zookeeper.server.quorum.QuorumPeerMain /etc/zookeeper/zoo.cfg >zookeeper.log 2>&1 & echo \$! >pid"
    [ "$id" = 3 ] || await_serving "zk$id"
  done
}

# Stops ZooKeeper on the host $1.
stop_zookeeper() {
  # shellcheck disable=SC2016
  on "$1" 'kill "$(<pid)"; tail --pid "$(<pid)" -f /dev/null'
}

# A server on the host admin, and the file toy.yaml of the page on failover.
toy_failover_file() {
  new_hosts
  configure admin
  start_servers admin
  # shellcheck disable=SC2016
  sed -n '/^```yaml/,/^```$/{/^```/!p}' "$CHECKOUT/docs/operate/failover.md" | on admin 'cat >toy.yaml'
}

# Also the two controllers of that file. Node one is active.
toy_failover() {
  toy_failover_file
  on admin 'conclave failover --node one toy.yaml >one.log 2>&1 &'
  eventually on admin 'grep active /tmp/toy-one'
  on admin 'conclave failover --node two toy.yaml >two.log 2>&1 &'
}

# Keeps a busy machine from replacing the leader of the servers that the reader starts on these hosts.
tolerate_pauses() {
  local host
  for host in "$@"; do
    on "$host" 'echo export CONCLAVE_LEADER_TIMEOUT_MS=8000 >/etc/conclave/zookeeper-env.sh'
  done
}

# Six sessions at zk1 that know all members. One has an ephemeral znode.
six_sessions_at_zk1() {
  with_kazoo_in_background app1 'others = [KazooClient("zk1:2181", timeout=30) for _ in range(5)]
for each in others: each.start(120); each.set_hosts("zk1:2181,zk2:2181,zk3:2181")
zk.create("/holder", ephemeral=True)
time.sleep(3600)'
  eventually on admin 'conclave stat --server zk1:2181 /holder'
}
