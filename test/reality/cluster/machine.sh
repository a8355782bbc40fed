#!/bin/bash
# The first process of a machine of the real cluster. It prints its pid, and ends with its input or after $1 seconds.
# Linux then kills everything else on the machine. $2 is the folder of the programs.
set -eu

read -r _ outside count </proc/self/uid_map
if [ "$outside" = 0 ] || [ "$count" != 65536 ] || [ $$ != 1 ] || [ -n "$(ip -oneline link show up)" ]; then
  echo 'this must run in namespaces of its own: use npm run check:linux -- cluster' >&2
  exit 1
fi

read -r pid _ </proc/self/stat
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount --bind /dev/null /dev/kmsg
cd "$2"
for folder in /run /tmp /var/lib /var/log /var/tmp /sys/fs/cgroup; do mount -t tmpfs tmpfs $folder; done
# These hide the programs of a checkout that is in one of them.
[ -d "$2" ] || { mkdir -p "$2" && mount --no-canonicalize --bind . "$2"; }
# The kubelet exits unless it finds every controller, although it writes to none.
for controller in cpu cpuacct cpuset memory pids devices freezer blkio; do
  mkdir /sys/fs/cgroup/$controller
  mount -t cgroup -o $controller cgroup /sys/fs/cgroup/$controller
  mount -o remount,bind,ro /sys/fs/cgroup/$controller
done
mount --make-rshared /
ip link set lo up

echo "$pid"
read -r -t "$1" || true
