#!/usr/bin/env bash
# Builds a pinned release of kine, the store of k3s and k0s, from its Go module into .cache/kine/bin, once.
# Its SQLite driver needs a C compiler. The tests run kine only on SQLite: MySQL and PostgreSQL are not tested, and of kine 0.14
# only reads and watches were tried.
set -euo pipefail
cd "$(dirname "$0")/.."

version=v0.17.6
home=$PWD/.cache/kine

if [ "$(cat "$home/version" 2>/dev/null)" != "$version" ]; then
  # Without optimization, SQLite compiles in a fraction of the time.
  CGO_ENABLED=1 CGO_CFLAGS=-O0 GOBIN=$home/bin go install -ldflags=-w "github.com/k3s-io/kine@$version"
  echo "$version" > "$home/version"
fi
