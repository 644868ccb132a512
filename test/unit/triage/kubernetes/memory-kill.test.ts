/** The records are those of containerd 1.6. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { judgeKubernetes } from '../../../../source/triage/rules/kubernetes/judge.js';
import { apiServerLog, masterFiles, refused } from '../../../support/kubernetes/example-faults.js';
import { lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import { kubernetesWith, minuteMs, nowMs } from '../../../support/kubernetes/objects.js';

function record(startAgeMs: number, endAgeMs?: number, Reason = '', limit?: number): string {
  const [StartedAt, FinishedAt] = [startAgeMs, endAgeMs].map((ms) =>
    ms === undefined ? 0 : (nowMs - ms) * 1e6,
  );
  const Resources = { linux: { cpu_shares: 256, memory_limit_in_bytes: limit } };
  return JSON.stringify({ Version: 'v1', StartedAt, FinishedAt, Reason, Resources });
}

const judge = (...records: readonly string[]) => judgeBelow('/var/lib/containerd', {}, records);

async function judgeBelow(root: string, settings: Record<string, string>, records: readonly string[]) {
  const ofRuntime = records.flatMap((text, index) => {
    const id = String(index).repeat(64);
    return [
      [`/var/log/containers/kube-apiserver-master-1_kube-system_kube-apiserver-${id}.log`, ''],
      [`${root}/io.containerd.grpc.v1.cri/containers/${id}/status`, text],
    ];
  });
  const log = apiServerLog(
    'W1121 10:41:57.000000 1 logging.go:55] [core] grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379"}. Err: connection error: desc = "dial tcp 127.0.0.1:2379: i/o timeout"',
  );
  const files = { ...masterFiles, ...log, ...settings, ...Object.fromEntries(ofRuntime) };
  const evidence = await lookAtFake(kubernetesWith([], { files, readiness: refused }), nowMs);
  return judgeKubernetes(evidence).find(({ code }) => code === 'api-server-unhealthy') ?? assert.fail();
}

const killed = record(40_000, 10_000, 'OOMKilled', 419_430_400);

test('an API server that was killed for memory is named so, with its limit, and etcd is not blamed', async () => {
  for (const records of [[killed], [killed, record(2_000)]]) {
    const { title, evidence, traits } = await judge(...records);
    // Otherwise a limit that was just added would get the advice to wait.
    assert.ok(traits?.includes('outlasts-start'));
    assert.match(title, /killed for lack of memory/u);
    assert.match(formatFacts(evidence), /OOMKilled.*400Mi$/u);
    assert.doesNotMatch(formatFacts(evidence), /2379/u);
  }
  assert.match(formatFacts((await judge(record(40_000, 10_000, 'OOMKilled'))).evidence), /no memory limit/u);
});

test('a kill that is old, or that another end has followed, explains nothing', async () => {
  const cases = [
    [record(60 * minuteMs, 30 * minuteMs, 'OOMKilled')],
    [record(9 * minuteMs, 6 * minuteMs, 'OOMKilled'), record(5 * minuteMs)],
    [killed, record(5_000, 1_000, 'Error')],
    ['null', '{"Reason":', '[]'],
  ];
  for (const records of cases) {
    assert.doesNotMatch((await judge(...records)).title, /memory/u);
  }
});

test('the records follow the root of containerd, and not the root of a plugin', async () => {
  const [main, imported] = ['/etc/containerd/config.toml', '/etc/containerd/disk.toml'];
  for (const [root, settings] of [
    ['/data', { [main]: "version = 3\r\nroot = '/data' # new disk\r\n" }],
    ['/data', { [main]: 'root = "/old"\nimports = ["disk.toml"]\n', [imported]: 'root = "/data"\n' }],
    ['/var/lib/containerd', { [main]: '[plugins.a]\n  root = "/data"\n' }],
  ] as const) {
    assert.match(formatFacts((await judgeBelow(root, settings, [killed])).evidence), /OOMKilled/u);
  }
});
