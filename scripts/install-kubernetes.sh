#!/usr/bin/env bash
# Installs a pinned Kubernetes control plane, kubectl and k9s from conda-forge into .cache/kubernetes, and Helm into
# .cache/helm, once. The long tests compare the program's tables and its API with them.
set -euo pipefail
cd "$(dirname "$0")/.."

server=1.34.3
k9s=0.50.18
helm=4.2.0

# Arguments: the folder, the versions that it must have, the packages.
install_once() {
  if [ "$(cat "$1/version" 2>/dev/null)" != "$2" ]; then
    micromamba create -q -y -p "$PWD/$1" -c conda-forge "${@:3}"
    echo "$2" > "$1/version"
  fi
}

install_once .cache/kubernetes "$server $k9s" "kubernetes-server=$server" "kubernetes-client=$server" "k9s=$k9s"
install_once .cache/helm "$helm" "kubernetes-helm=$helm"
