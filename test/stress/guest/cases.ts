import assert from 'node:assert/strict';
import type { Guest, GuestKind } from '../../support/guest/guest.js';

export interface Case {
  /** A script that makes the fault. */
  readonly fault: string;
  /** The code of the headline. Undefined for a healthy guest. */
  readonly code?: string;
  /** Each must be in the report, whose lines are joined. */
  readonly says: readonly RegExp[];
  readonly neverSays?: RegExp;
  /** Checks more while the fault lasts. */
  check?(guest: Guest): void;
  /** The operator runs `repair --yes`, types the printed commands, or runs a script that follows the advice. */
  readonly remedy?: 'repair' | 'type' | { readonly script: string };
  /** A script that succeeds once the fault is gone. The default is a write. */
  readonly proof?: string;
}

/** One client writes ten times a second, over one connection. */
const writer = `echo '{"key":"aG90","value":"MQ=="}' > /run/put.json
  systemd-run -q -p Restart=always curl -s --rate 10/s -d @/run/put.json '127.0.0.1:2379/v3/kv/put?[1-1000000]' -o /dev/null`;
const limit = 'systemctl set-property --runtime etcd';
const suspend = 'dmsetup suspend --nolockfs data';
const resume = { script: 'dmsetup resume data' };
const loadTable = (table: string): string =>
  `dmsetup suspend --nolockfs --noflush data; dmsetup load data --table '0 2097152 ${table}'; dmsetup resume data`;

const hung = {
  code: 'disk-hung',
  says: [/the disk of m1 does not respond/u, /host ✖/u, /A restart cannot help/u],
  neverSays: /recover|rescue|rejoin/u,
};

/** Each command returns only if the program has exited. */
function checkReaders(guest: Guest): void {
  const pid = guest.runAsRoot('pgrep -x etcd');
  for (const command of ['repair --yes', 'repair --yes --new-cluster']) {
    assert.match(guest.runAsRoot(`! etcdscope ${command} 2>&1`), /nothing was done.*does not respond/su);
  }
  assert.match(guest.runAsRoot('etcdscope recover'), /Do not recover anything yet/u);
  assert.match(guest.runAsRoot('! etcdscope rescue --dry-run 2>&1'), /does not respond/u);
  assert.equal(guest.runAsRoot('pgrep -x etcd'), pid);
}

function checkEnds(guest: Guest): void {
  assert.match(
    guest.runAsRoot('timeout --preserve-status 8 etcdscope triage || echo "code $?"'),
    /code 3$/mu,
  );
  // Control-L makes the inspector write whole rows, and not only their changed cells.
  const inspector = `(sleep 25; printf '\\14'; sleep 2; printf '\\3'; sleep 1; printf '\\3') | script -qec 'stty cols 120 rows 30; TERM=xterm etcdscope' /dev/null`;
  assert.match(guest.runAsRoot(`${inspector} || true`), /the disk of m1 does not respond/u);
}

const unitCases: Readonly<Record<string, Case>> = {
  healthy: { fault: writer, says: [/etcd is healthy/u, /host ✔/u] },
  'hung-disk': { ...hung, fault: `${writer}; ${suspend}; sleep 2`, check: checkReaders, remedy: resume },
  // `timeout` signals the whole process group, as Control-C does.
  'hung-disk-stopped': { ...hung, fault: `${writer}; ${suspend}; sleep 2`, check: checkEnds, remedy: resume },
  'hung-idle-disk': { ...hung, fault: `sync; ${suspend}`, remedy: resume },
  'frozen-file-system': {
    ...hung,
    fault: `${writer}; fsfreeze -f /var/lib/etcd; sleep 2`,
    says: [...hung.says, /fsfreeze/u],
    remedy: { script: 'fsfreeze -u /var/lib/etcd' },
  },
  'memory-high': {
    fault: `${writer}; ${limit} MemoryHigh=6M; sleep 3`,
    code: 'memory-shortage',
    says: [/m1 is at its memory limit/u, /host ✖/u, /MemoryHigh=6291456 in \/run\/\S+50-MemoryHigh\.conf/u],
    neverSays: /recover/u,
    remedy: 'type',
  },
  'frozen-unit': {
    fault: 'systemctl freeze etcd',
    code: 'cgroup-frozen',
    says: [/host ✖/u, /etcd\.service\/cgroup\.freeze is 1/u, /systemctl thaw etcd\.service/u],
    remedy: 'repair',
  },
  'oom-kills': {
    fault: `for kill in 1 2 3; do
      pid=$(pgrep -x etcd); echo 1M > /sys/fs/cgroup/system.slice/etcd.service/memory.max
      while kill -0 $pid 2>/dev/null || ! systemctl -q is-active etcd; do sleep 1; done
    done`,
    code: 'member-keeps-crashing',
    says: [/Memory cgroup out of memory: Killed process \d+ \(etcd\)/u, /raise the memory limit/iu],
    neverSays: /without a message/u,
  },
  'oom-loop': {
    fault: `${limit} MemoryMax=6M; sleep 12`,
    code: 'oom-killed',
    says: [/host ✖/u, /MemoryMax=6291456 in \/run\/\S+50-MemoryMax\.conf/u],
    remedy: { script: `${limit} MemoryMax=; systemctl restart etcd` },
  },
  'io-max': {
    fault: `${writer}; ${limit} 'IOWriteIOPSMax=/dev/mapper/data 5'; sleep 10`,
    code: 'slow-disk',
    says: [/throttled by its I\/O limit/u, /wiops=5/u, /50-IOWriteIOPSMax\.conf/u],
    neverSays: /SSD/u,
    remedy: 'type',
    proof: '! grep wiops=5 /sys/fs/cgroup/system.slice/etcd.service/io.max',
  },
  'aborted-journal': {
    fault: `${writer}; modprobe dm-flakey; ${loadTable('flakey /dev/vdb 0 0 3600 1 error_writes')}; sleep 12`,
    code: 'read-only-directory',
    says: [
      /host ✖/u,
      /Aborting journal on device dm-0-8/u,
      /unmount \/var\/lib\/etcd, check \/dev\/mapper\/data/u,
    ],
    remedy: {
      script: `${loadTable('linear /dev/vdb 0')}; systemctl stop etcd; umount /var/lib/etcd
        fsck -p /dev/mapper/data || [ $? = 1 ]; mount /var/lib/etcd; systemctl start etcd`,
    },
  },
  'full-disk': {
    fault: `cd /var/lib/etcd; fallocate -l 600M old-backup.db
      for size in 64M 1M 4k; do while fallocate -l $size "$(mktemp -p . fill.XXXXXX)"; do :; done; done 2>/dev/null
      for key in 1 2; do head -c 1000000 /dev/zero | tr '\\0' A | etcdctl put $key || true; done; sleep 7`,
    code: 'disk-full',
    says: [
      /host ✖/u,
      /[\d.]+ \w+ free for \/var\/lib\/etcd/u,
      /files: \/var\/lib\/etcd\/old-backup\.db \(629 MB\)/u,
    ],
    neverSays: /may have been corrected/u,
    remedy: { script: 'rm /var/lib/etcd/old-backup.db; systemctl start etcd' },
  },
};

const kubectlWrite = 'kubectl annotate --overwrite namespace default checked=$RANDOM';
const masterCases: Readonly<Record<string, Case>> = {
  healthy: { fault: 'sleep 20', says: [/etcd and the control plane are healthy/u], proof: kubectlWrite },
  'lost-network-settings': {
    fault: 'rmmod br_netfilter; sysctl -qw net.ipv4.ip_forward=0',
    code: 'host-network-setting-off',
    says: [/br_netfilter is not loaded and net\.ipv4\.ip_forward is 0/u],
    remedy: 'type',
    proof: '[ "$(sysctl -n net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables | xargs)" = "1 1" ]',
  },
  'paused-container': {
    fault: 'ctr -n k8s.io tasks pause $(grep -oE "[0-9a-f]{64}" /proc/$(pgrep -x etcd)/cgroup)',
    code: 'cgroup-frozen',
    says: [/host ✖/u, /ctr -n k8s\.io tasks resume/u],
    remedy: 'repair',
    proof: `! ctr -n k8s.io tasks ls | grep PAUSED && ${kubectlWrite}`,
  },
  'hung-disk': { ...hung, fault: `${suspend}; sleep 5`, remedy: resume, proof: kubectlWrite },
};

export const cases: Readonly<Record<GuestKind, typeof unitCases>> = { unit: unitCases, master: masterCases };
