#!/usr/bin/env bash
# Builds pinned releases of etcd, etcdctl and etcdutl from their Go modules into .cache/etcd-MINOR/bin.
# Existing builds are not repeated. With minor versions as arguments (3.5, 3.6, 3.7), it builds only those.
set -euo pipefail
cd "$(dirname "$0")/.."

declare -A releases=([3.5]=v3.5.37 [3.6]=v3.6.18 [3.7]=v3.7.5)

# These releases are published with Go 1.26 or older. Go 1.27 has another JSON decoder, whose errors differ.
export GOEXPERIMENT=nojsonv2

build() {
  local version=$1 home=$2
  if [ -x "$home/bin/etcdutl" ] && [ "$(cat "$home/version" 2>/dev/null)" = "$version $GOEXPERIMENT" ]; then
    return
  fi
  mkdir -p "$home/bin"
  cd "$home"
  # Each release is built in a module of its own, because the replace directives of etcd's modules only work
  # inside etcd's repository.
  cat > go.mod <<'GO'
module etcdscope.invalid/etcd
go 1.23
GO
  cat > tools.go <<'GO'
//go:build tools

package etcd

import (
	_ "go.etcd.io/etcd/etcdctl/v3"
	_ "go.etcd.io/etcd/etcdutl/v3"
	_ "go.etcd.io/etcd/server/v3"
)
GO
  for module in server etcdctl etcdutl; do
    go get "go.etcd.io/etcd/$module/v3@$version"
  done
  go mod tidy
  # Debug information would take a third of the linker's time.
  go build -ldflags=-w -o bin/etcd go.etcd.io/etcd/server/v3
  go build -ldflags=-w -o bin/etcdctl go.etcd.io/etcd/etcdctl/v3
  go build -ldflags=-w -o bin/etcdutl go.etcd.io/etcd/etcdutl/v3
  echo "$version $GOEXPERIMENT" > version
}

if [ $# -eq 0 ]; then
  set -- 3.5 3.6 3.7
fi
for minor in "$@"; do
  (build "${releases[$minor]:?no release of etcd $minor is pinned here}" "$PWD/.cache/etcd-$minor")
done
