# shellcheck shell=bash
# Situations of the pages on security.

# Copies each member's folder from the directory $1 of the operator's machine to the member's host.
copy_folders_from() {
  local host
  for host in zk1 zk2 zk3; do
    copy_between admin "$1/$host.example.com" "$host" .
  done
}

# Copies the files $@ from each member's folder on the operator's machine into the same folder on the member's host.
copy_to_members() {
  local host file
  for host in zk1 zk2 zk3; do
    for file in "$@"; do
      copy_between admin "$host.example.com/$file" "$host" incoming
      on "$host" "mv incoming/$file $host.example.com/"
    done
  done
}

# Starts the servers of these hosts with the folders from "conclave init", and waits until they serve.
start_from_folders() {
  local host pid pids=()
  for host in "$@"; do
    on "$host" "zkServer.sh start $host.example.com/zoo.cfg" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do
    wait "$pid"
  done
  for host in "$@"; do
    eventually on "$host" 'curl -fs http://localhost:8080/ready'
  done
}

# New hosts, and the ensemble of "conclave init", whose directory is the operator's home directory.
secure_members() {
  new_hosts
  on admin 'conclave init zk1.example.com zk2.example.com zk3.example.com'
  copy_folders_from .
  start_from_folders zk1 zk2 zk3
}

# The same, with the application kafka. The arguments are further options for its certificate.
secure_members_and_kafka() {
  secure_members
  on admin "conclave cert client kafka --path /kafka $*"
}

# New hosts, and an ensemble of "conclave init" whose members start after all certificates have expired.
secure_members_with_expired_certificates() {
  local host
  new_hosts
  on admin 'conclave init zk1.example.com zk2.example.com zk3.example.com --valid 1s'
  copy_folders_from .
  for host in zk1 zk2 zk3; do
    on "$host" "zkServer.sh start $host.example.com/zoo.cfg"
  done
  eventually on zk3 'grep -q certificate_expired /var/log/conclave/*.out'
}

# Repeats the check of "conclave cert authority" until all members and clients are ready for the next step.
await_readiness_for_next_step() {
  eventually on admin 'conclave cert authority'
}

# Appends the lines $@ to the zoo.cfg of the standalone server on zk1, and restarts it.
restart_with() {
  printf '%s\n' "$@" | on zk1 'cat >>/etc/conclave/zoo.cfg'
  on zk1 'zkServer.sh stop'
  start_servers zk1
}

# Runs the OpenSSL commands of the page on TLS on the operator's machine, and gives zk1 its files.
own_certificates() {
  on admin "$(block_of operate/tls.md 'umask 077')"
  copy_between admin ca.pem zk1 /etc/conclave
  copy_between admin zk1.example.com.pem zk1 /etc/conclave
}

# Prints the first code block of the page $1 that contains the text $2.
block_of() {
  awk -v text="$2" '/^```/ { if (inside && index(block, text)) { printf "%s", block; exit } inside = !inside; block = ""; next }
    { block = block $0 "\n" }' "$CHECKOUT/docs/$1"
}

# Restarts the standalone server on zk1 with the settings in the code block of the page $1 that contains the text $2.
restart_with_block() {
  restart_with "$(block_of "$1" "$2")"
}

# Lets OpenSSL issue $1.pem for a day from the CA $2, with the common name $3 and the extensions that follow.
issue_by_openssl() {
  local file=$1 issuer=$2 name=$3
  shift 3
  on admin "openssl req -x509 -config /dev/null -newkey rsa:2048 -nodes -days 1 -subj /O=Example/CN=$name \
    -CA $issuer.pem -CAkey $issuer.key -keyout $file.key -out $file.crt $(printf -- '-addext %s ' "$@") &&
    cat $file.crt issuing.crt $file.key >$file.pem"
}

# New hosts, a CA with an intermediate, and three members with the settings for a company's CA in the page on TLS.
members_of_company_ca() {
  local id
  new_hosts
  on admin 'openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=root -keyout ca.key -out ca.pem'
  issue_by_openssl issuing ca issuing basicConstraints=critical,CA:true
  issue_by_openssl member issuing conclave extendedKeyUsage=serverAuth,clientAuth \
    subjectAltName=DNS:zk1.example.com,DNS:zk2.example.com,DNS:zk3.example.com
  issue_by_openssl admin issuing conclave-admin extendedKeyUsage=clientAuth
  issue_by_openssl solr issuing solr extendedKeyUsage=clientAuth
  for id in 1 2 3; do
    copy_between admin member.pem "zk$id" /etc/conclave
    copy_between admin ca.pem "zk$id" /etc/conclave
    {
      printf '%s\n' dataDir=/var/lib/conclave initLimit=10 syncLimit=5
      printf 'server.%s=zk%s.example.com:2888:3888\n' 1 1 2 2 3 3
      block_of operate/tls.md ssl.quorum.allowedNames=cn:
    } | on "zk$id" "cat >/etc/conclave/zoo.cfg && echo $id >/var/lib/conclave/myid"
  done
  start_servers zk1 zk2 zk3
  for id in 1 2 3; do
    eventually on "zk$id" 'curl -fs http://localhost:8080/ready'
  done
}

unlist_solr() {
  local host
  for host in zk1 zk2 zk3; do
    on "$host" 'sed -i s/,cn:solr// /etc/conclave/zoo.cfg && zkServer.sh restart'
    eventually on "$host" 'curl -fs http://localhost:8080/ready'
  done
}
