# shellcheck shell=bash disable=SC2016
# The short life of an ensemble on awkward hosts; see AwkwardHostTest.

installed='/srv/mes outils é/conclave'
work='/home/conclave/données privées'
store='s3://backups/zk --s3-endpoint https://store.corp.test:9000 --s3-region us-east-1 --store-ca-file /mnt/store.pem'

# Like "on", in a locale that isn't installed, with Persian digits, and 12:45 hours or more from UTC.
awkwardly() {
  on "$1" "export LANG=de_CH.UTF-8 TZ=Pacific/Chatham JVMFLAGS='-Duser.language=fa -Duser.country=IR'
    export PATH='$installed/bin':/usr/bin:/bin ZOO_LOG_DIR='$work/logs' HTTPS_PROXY='$proxy' NO_PROXY=.other.test
    export AWS_ACCESS_KEY_ID=testuser AWS_SECRET_ACCESS_KEY=testsecret
    unset ZOOCFGDIR; mkdir -p '$work/logs'; cd '$work'
    $2"
}

# Runs the commands $2 on the host $1, and compares their output with $3.
expect_output() {
  local output
  output=$(awkwardly "$1" "$2")
  [ "$output" = "$3" ] || { echo "$2 printed: $output" >&2 && return 1; }
}

# Prints a host for use before a port.
bracketed() {
  [[ $1 == *:* ]] && echo "[$1]" || echo "$1"
}

# Sets `names` to those of zk1 to zk4 and db1, and `proxy` to the proxy's URL.
hosts_with_underscores() {
  local host
  names=(shop_zk1 shop_zk2 shop_zk3 shop_zk4 shop_db1)
  proxy=http://shop_db2:3128
  for host in "$@"; do
    as_root_on "$host" 'sed -i -E "/^10/ s/ .* / shop_/" /etc/hosts'
  done
}

# The same for hosts without any IPv4 address, even on loopback.
hosts_with_ipv6_only() {
  local host address
  names=(fd00::1 fd00::2 fd00::3 fd00::4 fd00::13)
  proxy='http://[fd00::14]:3128'
  for host in "$@"; do
    address=$(address_of "$host")
    as_root_on "$host" "ip -4 address flush dev eth0; ip -4 address flush dev lo; echo ::1 localhost >/etc/hosts
      ip address add fd00::${address##*.}/64 dev eth0 nodad"
  done
}

# Starts the program $1, which is MinIO, on loopback of db2. Only the proxy there can reach it.
store_behind_proxy() {
  as_root_on db2 "cd /srv; mkdir -p certs objects/backups; echo 127.0.0.1 store.corp.test >>/etc/hosts
    ip address replace 127.0.0.1/8 dev lo
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=store -addext subjectAltName=DNS:store.corp.test \
      -keyout certs/private.key -out certs/public.crt 2>/dev/null
    cp certs/public.crt /mnt/store.pem
    MINIO_ROOT_USER=testuser MINIO_ROOT_PASSWORD=testsecret MINIO_UPDATE=off MINIO_CALLHOME_ENABLE=off MINIO_BROWSER=off \
      '$1' server --address 127.0.0.1:9000 --certs-dir certs objects >minio.log 2>&1 &
    printf '%s\n' 'Port 3128' 'ConnectPort 9000' >proxy.conf
    tinyproxy -d -c proxy.conf >proxy.log 2>&1 &"
  eventually awkwardly db1 'curl -fsS --cacert /mnt/store.pem https://store.corp.test:9000/minio/health/cluster'
}

# Runs zkServer.sh with the command $1 on the members with the numbers $2...
members() {
  local id
  for id in "${@:2}"; do
    awkwardly "zk$id" "zkServer.sh --config '$work/${names[id - 1]}' $1"
  done
}

# Copies the folder $1 from the operator's machine to the host $2.
hand_out() {
  copy_between admin "$work/$1" "$2" "$work"
}

await_three_voters() {
  eventually awkwardly admin 'conclave status --profile admin.profile | tee /dev/stderr | grep "3 of 3 voters are up"'
}

# Reads both kinds of data at the member with the number $1.
check_data() {
  local host
  host=$(bracketed "${names[$1 - 1]}")
  expect_output admin "conclave get --profile admin.profile --server '$host:2281' /shop/é" Zürich
  expect_output admin "conclave key get --profile admin.profile --server '$host:2379' shop/北京" north
  expect_output admin "etcdctl --endpoints 'https://$host:2379' --cacert shop/members-ca.pem --cert shop/client.pem \
    --key shop/client.pem get --prefix shop/ --print-value-only" $'south\nnorth'
}

# $1 is the function that prepares the hosts; $2 is MinIO.
short_life() {
  local host id all=(admin zk1 zk2 zk3 zk4 db1 db2) backup restored token=''
  "$1" "${all[@]}"
  for host in "${all[@]}"; do
    as_root_on "$host" "mkdir -p '$installed' && mount --bind /opt/conclave '$installed'"
  done
  store_behind_proxy "$2"

  awkwardly admin "CONCLAVE_ARCHIVE=wait conclave init ${names[*]:0:3}"
  for id in 1 2 3; do
    hand_out "${names[id - 1]}" "zk$id"
  done
  members start 1 2 3
  await_three_voters
  awkwardly admin 'conclave cert client shop --path /shop --prefix shop/
    conclave create --profile shop/client.profile /shop/é Zürich
    conclave key put --profile shop/client.profile shop/北京 north
    conclave key put --profile shop/client.profile shop/上海 south'
  check_data 2

  members stop 1
  awkwardly admin "conclave cert member ${names[3]}"
  hand_out "${names[3]}" zk4
  members start 4
  awkwardly admin "conclave member replace --profile admin.profile 1 '4=$(bracketed "${names[3]}"):2888:3888'"
  await_three_voters
  check_data 4

  backup=backup-${names[4]}
  awkwardly admin "conclave cert member --backup ${names[4]}"
  hand_out "$backup" db1
  awkwardly db1 "conclave backup create --profile $backup/client.profile --config $backup/zoo.cfg $store
    conclave backup verify $store"
  awkwardly admin 'conclave set --profile admin.profile /shop/é damaged
    conclave key put --profile admin.profile shop/北京 damaged'

  members stop 2 3 4
  for id in 2 3 4; do
    restored=$(awkwardly "zk$id" "cd ${names[id - 1]}; rm -r data/version-2
      conclave restore $store --config zoo.cfg ${token:+--token $token}")
    : "${token:=${restored##* --token }}"
  done
  members start 2 3 4
  await_three_voters
  check_data 3
}
