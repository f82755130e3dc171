# shellcheck shell=bash
# Reads the limits of a container or a systemd unit.

cgroup_list=/proc/self/cgroup
cgroup_mount=/sys/fs/cgroup

# Calls the function $2 with the directory of this process's cgroup for the controller $1, and with those of its parents.
# A container may see its own cgroup at the mount point, under the host's name for it.
each_cgroup() {
  local controllers group mount
  [[ $asked != *-UseContainerSupport* ]] && [ -r "$cgroup_list" ] || return 0
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) mount=$cgroup_mount ;;
      *,"$1",*) mount=$cgroup_mount/$1 ;;
      *) continue ;;
    esac
    group=${group%/}
    while :; do
      "$2" "$mount$group"
      [[ $group == */* ]] || break
      group=${group%/*}
    done
  done <"$cgroup_list"
}

# Lowers `limit_mb` to the memory limit of the cgroup in the directory $1.
lower_memory_limit() {
  local bytes='' name value
  { read -r bytes <"$1/memory.max" || read -r bytes <"$1/memory.limit_in_bytes"; } 2>/dev/null || return 0
  # In version 1, this line includes the limits of parents that a container doesn't see.
  if [ -r "$1/memory.stat" ]; then
    while read -r name value; do
      [ "$name" != hierarchical_memory_limit ] || bytes=$value
    done <"$1/memory.stat"
  fi
  if [[ $bytes =~ ^[0-9]{1,18}$ ]] && ((bytes >> 20 < limit_mb)); then
    limit_mb=$((bytes >> 20))
  fi
}

# Lowers `millicores` to the CPU limit of the cgroup in the directory $1. A weight, such as a pod's request, is no limit.
lower_cpu_limit() {
  local quota period
  {
    read -r quota period <"$1/cpu.max" ||
      { read -r quota <"$1/cpu.cfs_quota_us" && read -r period <"$1/cpu.cfs_period_us"; }
  } 2>/dev/null || return 0
  if [[ "$quota $period" =~ ^[1-9][0-9]{0,14}\ [1-9][0-9]*$ ]] && ((1000 * quota / period < millicores)); then
    millicores=$((1000 * quota / period))
  fi
}
