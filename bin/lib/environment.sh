# shellcheck shell=bash
# Sources zookeeper-env.sh and java.env, as ZooKeeper's scripts do: from ZOOCFGDIR, or else from the directory of the
# server's configuration file `config`. They may set any variable, including those of the script that sources this file.
# Sets `conclave_log_config` to ZooKeeper's configuration of the log, if a server is started.

# Whether $1 belongs to this user or to root. Without ZOOCFGDIR, it may also belong to the owner of the configuration
# file, unless root runs this script. In a directory such as /tmp, any user can put a script beside a configuration
# file, and the directory of a service's configuration may belong to the service.
is_trusted() {
  local owner='' config_owner=''
  [ ! -O "$1" ] || return 0
  read -r _ _ owner _ < <(ls -lnLd -- "$1")
  [ "$owner" != 0 ] || return 0
  [ "$EUID" -ne 0 ] || return 1
  [ -z "$directory_given" ] || return 0
  read -r _ _ config_owner _ < <(ls -lnLd -- "$config")
  [ "$owner" = "$config_owner" ]
}

directory_given=${ZOOCFGDIR:-}
if [ -z "$directory_given" ] && [ -f "${config:-}" ]; then
  case $config in
    */*) ZOOCFGDIR=${config%/*} ;;
    *) ZOOCFGDIR=. ;;
  esac
fi
if [ -f "${config:-}" ]; then
  for file in zookeeper-env.sh java.env; do
    [[ $config == */* ]] && conclave_beside=${config%/*}/$file || conclave_beside=$file
    [ ! -f "$conclave_beside" ] || [ "$conclave_beside" -ef "$ZOOCFGDIR/$file" ] ||
      echo "Ignoring $conclave_beside: with ZOOCFGDIR=$ZOOCFGDIR, only the files in that directory are read." >&2
  done
fi
environment_files=()
if [ -n "${ZOOCFGDIR:-}" ] && [ -z "${CONCLAVE_ENVIRONMENT+read}" ]; then
  for file in "$ZOOCFGDIR/zookeeper-env.sh" "$ZOOCFGDIR/java.env"; do
    if [ ! -f "$file" ]; then
      continue
    elif is_trusted "$file"; then
      environment_files+=("$file")
    else
      echo "Ignoring $file: it belongs to another user, who could use it to run commands as $(id -un)." >&2
    fi
  done
fi

# Logback's file can write any other, so it needs the same trust.
conclave_log_config=
if [[ -f ${config:-} || ${conclave_arguments[0]:-} == container ]]; then
  [[ ${config:-} == */* ]] && conclave_beside=${config%/*} || conclave_beside=.
  [ -n "${config:-}" ] || conclave_beside=${ZOOCFGDIR:-/conf}
  for file in {"${ZOOCFGDIR:-$conclave_beside}","$conclave_beside"}/logback.xml "$conclave_beside/log4j.properties"; do
    [ ! -f "$file" ] || conclave_log_config=${conclave_log_config:-$file}
  done
  [ "${conclave_log_config%/*}" = "${ZOOCFGDIR:-}" ] || directory_given=
  if [ -n "$conclave_log_config" ] && ! is_trusted "$conclave_log_config"; then
    echo "Ignoring $conclave_log_config: it belongs to another user, who could use it to write files as $(id -un)." >&2
    conclave_log_config=
  elif [ -n "$conclave_log_config" ] && is_trusted "${conclave_log_config%/*}" &&
    [ -z "$(find "${conclave_log_config%/*}/" -prune \( -perm -o=w -o -perm -g=w ! -group "$(id -g)" \))" ]; then
    # As in ZooKeeper, the file may include resources from its directory, unless other users can add classes there.
    CLASSPATH=${CLASSPATH:-}:${conclave_log_config%/*}
  fi
fi

# If zkServer.sh has already sourced the files, CONCLAVE_ENVIRONMENT contains the previous value of JAVA_HOME.
java_home_before=${CONCLAVE_ENVIRONMENT-${JAVA_HOME:-}}
# The files may use these variables of ZooKeeper's zkEnv.sh.
# shellcheck disable=SC2034
ZOOKEEPER_PREFIX=${conclave_home:-$home} ZOOBINDIR=${conclave_home:-$home}/bin
for file in ${environment_files[@]+"${environment_files[@]}"}; do
  # As there, zookeeper-env.sh may choose the name in ZOOCFG, and java.env gets the path.
  if [[ $file == */java.env ]]; then
    ZOOCFG=${config:-${ZOOCFG:-zoo.cfg}}
    [[ $ZOOCFG == */* ]] || ZOOCFG=$ZOOCFGDIR/$ZOOCFG
  fi
  # The files expect a shell without these options. Their output must not mix with that of the command.
  set +euo pipefail
  IFS= read -r -d '' conclave_text <"$file"
  conclave_lines=${conclave_text#$'\xef\xbb\xbf'}
  # Their variables must reach bin/conclave when zkServer.sh has sourced them.
  set -a
  if [[ $conclave_text == $'\xef\xbb\xbf'* || $conclave_text == *$'\r\n'* ]]; then
    # A byte-order mark would spoil the first line, and a carriage return each value.
    eval "${conclave_lines//$'\r\n'/$'\n'}" >&2
  else
    # shellcheck disable=SC1090
    . "$file" >&2
  fi
  set +a -euo pipefail
done
