#!/usr/bin/env bash
# Installs a pinned Kubernetes control plane, kubectl and k9s from conda-forge into .cache/kubernetes, once. The long tests
# compare the program's tables and its API with them.
set -euo pipefail
cd "$(dirname "$0")/.."

server=1.34.3
k9s=0.50.18
home=.cache/kubernetes
if [ "$(cat "$home/version" 2>/dev/null)" = "$server $k9s" ]; then
  exit 0
fi
micromamba create -q -y -p "$PWD/$home" -c conda-forge "kubernetes-server=$server" "kubernetes-client=$server" "k9s=$k9s"
echo "$server $k9s" > "$home/version"
