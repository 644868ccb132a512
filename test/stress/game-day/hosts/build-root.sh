#!/bin/bash
# The first process of a host. It builds a root file system in memory, moves into it, prints "ready" and reaps orphans.
# Of this machine, the host sees only /usr, a few files of /etc, and the SOURCE TARGET pairs. It can change none of them.
# Usage, in new mount, UTS, network and pid namespaces: build-root.sh NAME [SOURCE TARGET]...
set -eu
echo "$1" >/proc/sys/kernel/hostname
mount -t tmpfs -o mode=755 root /run
cd /run
mkdir -p .old .usr/{upper,work} usr etc/{default,systemd/system} dev/pts proc mnt root run tmp var/{lib,log,tmp}
chmod 1777 tmp var/tmp
mount -t overlay -o lowerdir=/usr,upperdir=/run/.usr/upper,workdir=/run/.usr/work usr usr
mount -t tmpfs -o mode=755 local usr/local
rm -f usr/bin/{etcd,etcdctl,etcdutl,systemctl,journalctl,crictl,kubeadm,kubectl} usr/lib/systemd/system/etcd.service
ln -s usr/bin usr/sbin usr/lib usr/lib64 .
cp -a /etc/{passwd,group,ld.so.cache,alternatives} etc
echo "$1" >etc/hostname
echo "127.0.0.1 localhost" >etc/hosts
for device in null zero urandom tty; do
  touch dev/$device
  mount --bind /dev/$device dev/$device
done
mount --bind /dev/pts dev/pts
ln -s /proc/self/fd dev/fd
ln -s fd/0 dev/stdin
mount -t proc proc proc
shift
while (($# > 0)); do
  if [[ -d $1 ]]; then mkdir -p ".$2"; else install -D /dev/null ".$2"; fi
  mount --bind -o ro "$1" ".$2"
  shift 2
done
pivot_root . .old
umount -l /.old
echo ready
sleep infinity &
wait
