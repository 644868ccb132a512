#!/usr/bin/env bash
# Builds, once, the files that a host with container engines has on top of .cache/real-hosts/tree: Debian's Docker and
# Podman, and Compose from conda-forge. It needs root, apt, micromamba and `install-real-hosts.sh --debian-only`.
set -euo pipefail
cd "$(dirname "$0")/.."
umask 022

compose=5.5.1
packages=(docker.io podman netavark aardvark-dns jq)
tree=$PWD/.cache/real-hosts/tree
home=$PWD/.cache/container-hosts
layer=$home/layer
work=$home/work

# Writes stdin to a file of the layer. Arguments: the path, and the mode.
put() {
  install -D -m "${2:-644}" /dev/stdin "$layer$1"
}

# In an overlay, this device hides a file of the tree.
hide() {
  local path
  for path; do
    mkdir -p "$layer${path%/*}"
    mknod "$layer$path" c 0 0
  done
}

unpack_packages() {
  local package
  mkdir -p "$work"/{lists,archives}/partial "$layer"
  # apt takes the sources and the installed packages of the tree, and writes only below $work.
  local options=(-qq -o Dir::Etc::SourceList="$tree/etc/apt/sources.list" -o Dir::Etc::SourceParts=-
    -o Dir::Etc::TrustedParts="$tree/etc/apt/trusted.gpg.d" -o Dir::State="$work" -o Dir::Cache="$work"
    -o Dir::State::status="$tree/var/lib/dpkg/status" -o Debug::NoLocking=1 -o APT::Sandbox::User=root)
  apt-get "${options[@]}" update
  apt-get "${options[@]}" install --download-only --no-install-recommends "${packages[@]}"
  # In the tree, /bin, /lib and /sbin are links into /usr. A directory of the layer would hide such a link.
  for package in "$work"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -C "$layer" -x --transform 's,^\./\(bin\|lib\|sbin\)\(/\|$\),./usr/\1/,S'
  done
  # The package's script would create this group, which owns Docker's socket.
  echo 'g docker -' | put /usr/lib/sysusers.d/docker.conf
}

install_compose() {
  micromamba create -q -y -p "$work/compose" -c conda-forge "docker-compose=$compose"
  install -D -t "$layer/usr/libexec/docker/cli-plugins" "$work/compose/bin/docker-compose"
}

configure_engines() {
  # Docker finds this file before the real runc.
  put /usr/local/sbin/runc 755 <<'SCRIPT'
#!/bin/bash
# Docker asks for /dev/console (5:1) in each container. A test host may not use that device, so the request is dropped.
previous=
for argument; do
  if [ "$previous" = --bundle ]; then
    spec=$(jq -c 'del(.linux.resources.devices[] | select(.major == 5 and .minor == 1))' "$argument/config.json") || exit
    printf '%s\n' "$spec" > "$argument/config.json"
  fi
  previous=$argument
done
exec /usr/sbin/runc "$@"
SCRIPT
  # The machine may lack CAP_SYS_RESOURCE, so Podman must not ask for higher limits.
  put /etc/containers/containers.conf <<'TOML'
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[network]
network_backend = "netavark"
TOML
}

if [ "$(id -u)" != 0 ] || [ ! -e "$tree/var/lib/dpkg/status" ]; then
  echo 'Hosts with container engines need root, and the tree of scripts/install-real-hosts.sh.' >&2
  exit 1
fi
version=$(cat "$tree/var/lib/dpkg/status" scripts/install-container-hosts.sh | sha256sum | cut -c-16)
if [ "$(cat "$home/version" 2>/dev/null)" != "$version" ]; then
  rm -rf --one-file-system "$home"
  install -d -m 700 "$home"
  unpack_packages
  install_compose
  configure_engines
  hide /usr/bin/{kubeadm,kubelet,kubectl} /usr/lib/systemd/system/kubelet.service \
    /etc/systemd/system/multi-user.target.wants/kubelet.service
  rm -r "$work"
  echo "$version" > "$home/version"
fi
