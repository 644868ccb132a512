#!/usr/bin/env bash
# Builds the files of a real test host into .cache/real-hosts/tree, once: Debian 12 with systemd, sshd and containerd, the
# kubelet and kubeadm, and the images of the control plane. It needs root and debootstrap. Do not run it while a lab is up.
# With --debian-only it ends after the download, which needs neither Kubernetes nor etcd.
set -euo pipefail
cd "$(dirname "$0")/.."
umask 022

home=$PWD/.cache/real-hosts
tree=$home/tree
kubernetes=${ETCDSCOPE_KUBERNETES_BIN:-$PWD/.cache/kubernetes/bin}
etcd=${ETCDSCOPE_ETCD36_BIN:-$PWD/.cache/etcd-3.6/bin}
packages=systemd,systemd-sysv,dbus,libpam-systemd,openssh-server,sudo,containerd,runc,containernetworking-plugins
packages+=,busybox-static,iproute2,iptables,procps,openssl,curl,less,ncurses-term
pause=registry.k8s.io/pause:3.10.1

fail() {
  echo "Real hosts need $1." >&2
  exit 1
}

# Writes stdin to a file of the tree.
put() {
  install -D -m 644 /dev/stdin "$tree$1"
}

install_debian() {
  command -v debootstrap >/dev/null || fail "Debian's package debootstrap"
  rm -rf --one-file-system "$home"
  # The tree has setuid programs, so other users may not enter it.
  install -d -m 700 "$home"
  # The namespaces keep debootstrap's mounts and the packages' scripts away from this machine.
  if ! unshare --mount --pid --uts --fork --kill-child --mount-proc \
    debootstrap --variant=minbase --include="$packages" bookworm "$tree" > "$home/debootstrap.log" 2>&1; then
    tail "$home/debootstrap.log" >&2
    exit 1
  fi
  rm -f "$tree"/var/cache/apt/archives/*.deb "$tree"/var/lib/apt/lists/*_*
  chroot "$tree" useradd --create-home --shell /bin/bash --password '*' op
}

configure_system() {
  # These units would change the shared kernel, or need a network or a console.
  local unit
  for unit in systemd-{sysctl,binfmt,modules-load,pstore,random-seed,remount-fs,timesyncd}.service \
    systemd-journald-audit.socket proc-sys-fs-binfmt_misc.{mount,automount} sys-kernel-{debug,tracing,config}.mount \
    sys-fs-fuse-connections.mount dev-hugepages.mount modprobe@.service getty.target console-getty.service \
    {apt-daily,apt-daily-upgrade,fstrim,e2scrub_all}.timer e2scrub_reap.service; do
    ln -sf /dev/null "$tree/etc/systemd/system/$unit"
  done
  printf '[Journal]\nReadKMsg=no\nAudit=\nStorage=persistent\n' | put /etc/systemd/journald.conf.d/lab.conf
  echo 'nameserver 127.0.0.1' | put /etc/resolv.conf
  put /etc/machine-id < /dev/null
  echo 'op ALL=(ALL) NOPASSWD: ALL' | put /etc/sudoers.d/op
  # Without lingering, each ssh command would start and stop the user's systemd.
  put /var/lib/systemd/linger/op < /dev/null
}

install_kubelet() {
  install "$kubernetes"/{kubeadm,kubelet,kubectl} "$tree/usr/bin/"
  # A kubeadm master has no etcdctl on its PATH.
  install -D "$etcd/etcdctl" "$tree/opt/judge/etcdctl"
  # The machine may lack CAP_SYS_RESOURCE, so nothing asks for a lower OOM score.
  printf '[Service]\nExecStartPre=\nOOMScoreAdjust=0\n' | put /etc/systemd/system/containerd.service.d/lab.conf
  put /etc/containerd/config.toml <<TOML
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "$pause"
  restrict_oom_score_adj = true
  disable_apparmor = true
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "/usr/lib/cni"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
  SystemdCgroup = true
TOML
  put /lib/systemd/system/kubelet.service <<'UNIT'
[Unit]
Description=kubelet
StartLimitIntervalSec=0
[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=/usr/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
Restart=always
RestartSec=10
[Install]
WantedBy=multi-user.target
UNIT
  ln -sf /lib/systemd/system/kubelet.service "$tree/etc/systemd/system/multi-user.target.wants/"
}

# Adds programs, and the libraries that they load, to the next image.
add_programs() {
  local program library
  for program; do
    install -D "$program" "$layer/usr/local/bin/${program##*/}"
    # Some programs need the loader although ldd lists nothing for them. /bin/true brings it.
    for library in $( (ldd /bin/true; ldd "$program") 2>/dev/null | grep -o '/[^ ]*' || true); do
      install -D "$library" "$layer$library"
    done
  done
}

add_busybox() {
  install -D "$tree/bin/busybox" "$layer/bin/busybox"
  chroot "$layer" /bin/busybox --install -s /bin
}

# Packs what was added into an archive for `ctr images import`. Arguments: the tag, and the entrypoint as JSON.
pack_image() {
  local name=${1##*/} digest
  install -d -m 1777 "$layer/tmp"
  tar -C "$layer" -cf "$work/layer.tar" .
  digest=$(sha256sum < "$work/layer.tar" | cut -c-64)
  cat > "$work/config.json" <<JSON
{"architecture": "$(chroot "$tree" dpkg --print-architecture)", "os": "linux",
 "config": {"Env": ["PATH=/usr/local/bin:/bin"], "Entrypoint": ${2:-null}},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$digest"]}}
JSON
  echo "[{\"Config\": \"config.json\", \"Layers\": [\"layer.tar\"], \"RepoTags\": [\"$1\"]}]" > "$work/manifest.json"
  tar -C "$work" -cf "$tree/images/${name%:*}.tar" manifest.json config.json layer.tar
  rm -r "$work"
}

build_images() {
  local work=$home/image layer=$home/image/layer component
  local sleeper='["sh", "-c", "trap exit TERM INT; sleep 2147483647 & wait"]'
  rm -rf "$work"
  mkdir -p "$tree/images"
  for component in kube-{apiserver,controller-manager,scheduler}; do
    add_programs "$kubernetes/$component"
    pack_image "registry.k8s.io/$component:$kubernetes_version"
  done
  add_programs "$etcd"/{etcd,etcdctl,etcdutl}
  pack_image "registry.k8s.io/etcd:$etcd_version-0"
  add_busybox
  pack_image "$pause" "$sleeper"
  add_busybox
  pack_image localhost/app:1.0 "$sleeper"
}

[ "$(id -u)" = 0 ] || fail root
if [ "$(cat "$home/packages" 2>/dev/null)" != "$packages" ]; then
  install_debian
  echo "$packages" > "$home/packages"
fi
if [ "${1:-}" = --debian-only ]; then
  exit
fi

[ -x "$kubernetes/kubeadm" ] || fail 'kubeadm; scripts/install-kubernetes.sh installs it'
[ -x "$etcd/etcd" ] || fail 'etcd 3.6; scripts/build-etcd.sh builds it'
kubernetes_version=$("$kubernetes/kubeadm" version -o short)
etcd_version=$("$etcd/etcd" --version | awk 'NR == 1 { print $3 }')
version="$kubernetes_version $etcd_version $(sha256sum < scripts/install-real-hosts.sh | cut -c-16)"
if [ "$(cat "$home/version" 2>/dev/null)" != "$version" ]; then
  rm -f "$home/version"
  configure_system
  install_kubelet
  build_images
  echo "$version" > "$home/version"
fi
