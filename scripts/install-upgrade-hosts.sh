#!/usr/bin/env bash
# Builds, once, the files that a host before an upgrade has on top of .cache/real-hosts/tree: the previous Kubernetes in
# /usr/bin, its images with etcd 3.5, and the tree's own programs in /opt/new. It needs root and micromamba.
set -euo pipefail
cd "$(dirname "$0")/.."
umask 022

kubernetes=1.33.4
tree=$PWD/.cache/real-hosts/tree
home=$PWD/.cache/real-hosts/upgrade
layer=$home/layer
old=$home/packages/bin
etcd=${ETCDSCOPE_ETCD35_BIN:-$PWD/.cache/etcd-3.5/bin}

# Packs a program and the libraries that it loads into an archive for `ctr images import`. Arguments: the tag, the program.
build_image() {
  local work=$home/image library
  install -D -t "$work/root/usr/local/bin" "$2"
  # Some programs need the loader although ldd lists nothing for them. /bin/true brings it.
  for library in $( (ldd /bin/true; ldd "$2") 2>/dev/null | grep -o '/[^ ]*' || true); do
    install -D "$library" "$work/root$library"
  done
  install -d -m 1777 "$work/root/tmp"
  tar -C "$work/root" -cf "$work/layer.tar" .
  cat > "$work/config.json" <<JSON
{"architecture": "$(dpkg --print-architecture)", "os": "linux", "config": {"Env": ["PATH=/usr/local/bin"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum < "$work/layer.tar" | cut -c-64)"]}}
JSON
  echo "[{\"Config\": \"config.json\", \"Layers\": [\"layer.tar\"], \"RepoTags\": [\"$1\"]}]" > "$work/manifest.json"
  tar -C "$work" -cf "$layer/images/old-${2##*/}.tar" manifest.json config.json layer.tar
  rm -r "$work"
}

if [ ! -x "$etcd/etcd" ]; then
  echo "Hosts before an upgrade need etcd 3.5; scripts/build-etcd.sh builds it." >&2
  exit 1
fi
version="$(cat "$tree/../version") $("$etcd/etcd" --version | head -1) $(sha256sum < scripts/install-upgrade-hosts.sh | cut -c-16)"
if [ "$(cat "$home/version" 2>/dev/null)" != "$version" ]; then
  rm -rf --one-file-system "$home"
  micromamba create -q -y -p "$home/packages" -c conda-forge kubernetes-{server,client}="$kubernetes" >&2
  install -D -t "$layer/usr/bin" "$old"/{kubeadm,kubelet,kubectl}
  install -D -t "$layer/opt/new" "$tree"/usr/bin/{kubeadm,kubelet,kubectl}
  mkdir "$layer/images"
  for name in kube-{apiserver,controller-manager,scheduler}; do
    build_image "registry.k8s.io/$name:v$kubernetes" "$old/$name"
  done
  build_image "$("$old/kubeadm" config images list --kubernetes-version "v$kubernetes" | grep /etcd:)" "$etcd/etcd"
  rm -r "$home/packages"
  echo "$version" > "$home/version"
fi
echo "$layer"
