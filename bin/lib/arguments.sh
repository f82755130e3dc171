# shellcheck shell=bash
# Finds the command and a server's configuration file among the arguments, by the rules of conclave.cli.Invocation.
# CommandOrderTest compares the two.

commands=' demo server etcd container ensemble init cert status health top du report console member failover simulate'
commands+=' get cat set create ls stat delete rm rmr copy key shell lock elect barrier nameservice backup restore'
commands+=' tenant recover history undo log snapshot purge reset-member completion generate-pages bench '

# The options that may come before the command and take a value, which may look like a command.
options_with_value=' -S --server --profile --auth --auth-file --cacert --cert --cert-key --jaas '

# Sets `arguments` to $@ with the command first, so that the program runs the command that this script has prepared.
move_command_first() {
  local i=0
  arguments=("$@")
  while [ "${arguments[i]:-}" = --debug ]; do
    i=$((i + 1))
  done
  if [[ ${arguments[i]:-} == --* || ${arguments[i]:-} == -S ]]; then
    for (( ; i < $#; i++)); do
      if [[ $options_with_value == *" ${arguments[i]} "* && ${arguments[i]} != *' '* ]]; then
        i=$((i + 1))
      elif [[ $commands == *" ${arguments[i]} "* && ${arguments[i]} != *' '* ]]; then
        break
      fi
    done
  fi
  ((i == 0 || i >= $#)) || arguments=("${arguments[i]}" "${@:1:i}" "${@:i+2}")
}

# Sets `config` to the file of a server with the arguments $@, or leaves it empty. Other options exclude a file.
find_config() {
  local word name plain=() options=()
  while [ $# -gt 0 ]; do
    word=$1
    shift
    case $word in
      --debug | --check | --check=true) options+=("$word") ;;
      --) plain+=("$@") && break ;;
      -*) return 0 ;;
      *) plain+=("$word") ;;
    esac
  done
  ((${#plain[@]} <= 1)) || return 0
  config=${plain[0]:-}
  # Like zkServer.sh, looks for a file in ZOOCFGDIR if it isn't in the current directory. Unlike there, zoo.cfg isn't
  # the default: a server without a file stores its data in ./data, and ZOOCFGDIR may belong to a ZooKeeper on this
  # machine.
  name=${config:-${ZOOCFG:-}}
  if [ -n "${ZOOCFGDIR:-}" ] && [ -n "$name" ] && [ ! -e "$config" ] && [ -f "$ZOOCFGDIR/$name" ]; then
    config=$ZOOCFGDIR/$name
    arguments=(server "$config" ${options[@]+"${options[@]}"})
  fi
}

# Sets `command`, `subcommand` and `only_checks` from the arguments $@, which begin with the command.
read_command() {
  local word
  command=${1:-} only_checks=
  for word in "$@"; do
    [[ $command != server || ($word != --check && $word != --check=true) ]] || only_checks=yes
  done
  shift || true
  while [ "${1:-}" = --debug ]; do
    shift
  done
  subcommand=${1:-}
}
