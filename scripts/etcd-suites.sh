#!/usr/bin/env bash
# Runs etcd's own end-to-end tests on node-core: scripts/etcd-suites.sh common|e2e [PATTERN]
# ETCDSCOPE_CLIENT=1 runs them on the real etcd, with the built program as etcdctl and etcdutl. The PATTERN `ctl` stands for
# the tests in ctl_v3_* and utl_*. They need an idle machine, because several allow only 250 ms for a command. All of tests/common
# pass, in about 16 minutes on two cores. Of `e2e ctl`, these seven of 82 do not:
#   TestCtlV3GetFormat expects the raw bytes of -w protobuf on a terminal, where etcdscope escapes them.
#   TestEtctlutlMigrate needs `utl migrate`, which is not supported.
#   TestClusterUpgradeWithPromotedLearner skips itself without a binary of the previous etcd release.
#   TestAuthority starts the program 2,000 times, so only two of its 20 cases were run. Both pass.
#   TestCtlV3AuthFromKeyPerm, TestCtlV3AuthCertCNWithWithConcurrentOperation and TestBreakConsistentIndexNewerThanSnapshot
#   exceed their time limits under load.
# ETCDSCOPE_REAL=1 runs them on the real etcd, to see which of them pass on this host at all.
# On node-core, those of tests/e2e fail that open etcd's database file, wait for words of its log, or start another release on its data.
# Some of them wait for ever, so give a PATTERN. TestInPlaceRecovery fails, too: a new member stops while most of its peers have other data.
# The servers use fixed ports, so the tests get a network of their own. Needs Go, util-linux, and etcd 3.6 in .cache/.
set -euo pipefail
cd "$(dirname "$0")/.."
suite=${1:?common or e2e} pattern=${2:-.}
release=v3.6.18
root=$PWD
home=$root/.cache/etcd-suites

if [ "$(cat "$home/version" 2>/dev/null)" != "$release" ]; then
  rm -rf "$home"
  mkdir -p "$home"
  (cd "$home" && go mod init etcdscope.invalid/suites && go get "go.etcd.io/etcd/tests/v3@$release")
  cp -r --no-preserve=mode "$(cd "$home" && go list -m -f '{{.Dir}}' go.etcd.io/etcd/tests/v3)" "$home/tests"
  cd "$home/tests"
  # The module's replacements are folders of etcd's repository.
  sed -i '/^replace (/,/^)/d' go.mod
  go mod tidy
  for name in common e2e; do
    go test -c -tags=e2e -o "$home/$name.test" "./$name"
  done
  echo "$release" > "$home/version"
fi

real=$root/.cache/etcd-3.6/bin
servers=$real
if [ -n "${ETCDSCOPE_CLIENT:-}" ]; then
  servers=$(mktemp -d)
  trap 'rm -r "$servers"' EXIT
  # A copy, so that a build does not disturb the run.
  cp -r "$root/dist" "$servers"
  ln -s "$real/etcd" "$root/node_modules/.bin/node" "$servers"
  ln -s dist/etcdscope.mjs "$servers/etcdctl"
  ln -s dist/etcdscope.mjs "$servers/etcdutl"
  export PATH=$servers:$PATH XDG_STATE_HOME=$servers
elif [ -z "${ETCDSCOPE_REAL:-}" ]; then
  servers=$(mktemp -d)
  trap 'rm -r "$servers"' EXIT
  ln -s "$real/etcdctl" "$real/etcdutl" "$servers"
  cat > "$servers/etcd" <<WRAPPER
#!/bin/sh
# etcd's proxies are programs of their own: the real ones run in front of node-core.
case \$1 in grpc-proxy | gateway) exec "$real/etcd" "\$@" ;; esac
exec "$root/node_modules/.bin/node" "$root/dist/etcdscope.mjs" node --experimental-cluster "\$@" < /dev/null
WRAPPER
  chmod +x "$servers/etcd"
fi
cd "$home/tests/$suite"
if [ "$pattern" = ctl ]; then
  pattern="^($(sed -n 's/^func \(Test[A-Za-z0-9_]*\)(.*/\1/p' ctl_v3_* utl_* | paste -sd '|'))\$"
fi
run() {
  unshare --map-root-user --net --pid --fork --kill-child --mount-proc sh -c 'ip link set lo up && exec "$@"' - \
    "$home/$suite.test" -test.v -test.timeout=60m -test.run="$1" -bin-dir="$servers"
}
if [ -z "${ETCDSCOPE_CLIENT:-}" ]; then
  run "$pattern"
  exit
fi
# Each test gets a process: one that exceeds its time limit leaves goroutines behind, which crash or skip the others.
status=0
for name in $("$home/$suite.test" -test.list="$pattern" | grep '^Test'); do
  run "^$name\$" || status=1
done
exit $status
