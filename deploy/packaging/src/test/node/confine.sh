#!/usr/bin/env bash
# Runs a command as a machine of its own, until standard input ends. Usage: confine.sh DIRECTORY COMMAND...
# An unconfined kubelet would change this machine's sysctls, cgroups and mounts. Needs root and cgroups of version 1.
set -euo pipefail
home=$1

# Prints this process's cgroup in each hierarchy, as a directory.
own_cgroups() {
  local controllers path
  while IFS=: read -r _ controllers path; do
    controllers=${controllers#name=}
    path=/sys/fs/cgroup/${controllers:-unified}${path%/}
    [ ! -d "$path" ] || echo "$path"
  done </proc/self/cgroup
}

enter_cgroups() {
  local group file
  for group in $(own_cgroups); do
    mkdir "$group/${home##*/}"
    for file in cpuset.cpus cpuset.mems; do
      [ ! -f "$group/$file" ] || cat "$group/$file" >"$group/${home##*/}/$file"
    done
    echo "$BASHPID" >"$group/${home##*/}/cgroup.procs"
  done
}

# The end of a PID namespace's first process ends all others, and so their mounts. Until then, their cgroups are busy.
clean_up() {
  local group end=$((SECONDS + 60))
  trap '' TERM INT HUP
  kill -KILL "$machine" 2>/dev/null || true
  for group in $(own_cgroups); do
    while [ -d "$group/${home##*/}" ] && ((SECONDS < end)); do
      # runc freezes a container while it changes its limits, and a frozen process outlasts SIGKILL.
      find "$group/${home##*/}" -name freezer.state -exec tee {} + <<<THAWED &>/dev/null || true
      find "$group/${home##*/}" -depth -type d -delete 2>/dev/null || sleep 0.1
    done
  done
}

mount_own_files() {
  mkdir -p "$home"/{var/{lib,log,tmp},etc,etc-work}
  ln -s /run "$home/var/run"
  mount --bind "$home" "$home"
  mount -t tmpfs tmpfs /run
  mount -t tmpfs tmpfs /dev/shm
  mount --bind /dev/null /dev/kmsg
  mount -t overlay overlay -o "lowerdir=/etc,upperdir=$home/etc,workdir=$home/etc-work" /etc
  mount --bind "$home/var" /var
  mount -o remount,bind,ro /
}

# In a cgroup namespace, a new mount shows only the namespace's part of the hierarchy.
mount_own_cgroups() {
  local controllers
  umount --recursive /sys
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  while IFS=: read -r _ controllers _; do
    [ -z "$controllers" ] ||
      mount --mkdir -t cgroup -o "${controllers/#name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
  done </proc/self/cgroup
}

protect_sysctls() {
  local name
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  # The kubelet doesn't start unless it can set these, and no namespace has its own.
  for name in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops} kernel/keys/root_max{keys,bytes}; do
    cat "/proc/sys/$name" >"/run/${name##*/}"
    mount --bind "/run/${name##*/}" "/proc/sys/$name"
  done
}

if [ "$2" = --inside ]; then
  mount_own_files
  mount_own_cgroups
  protect_sysctls
  mount --make-rshared /
  exec "${@:3}"
fi

exec &>"$home/node.log"
trap clean_up EXIT
(
  enter_cgroups
  exec unshare --net --mount --uts --ipc --cgroup --pid --kill-child --mount-proc --propagation private \
    tini -- "$0" "$home" --inside "${@:2}"
) &
machine=$!
read -r || true
