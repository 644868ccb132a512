/** Writes the certificates and the log of a scene as the files of a kubeadm master. */

import { generate } from 'selfsigned';
import { masterFiles } from '../../kubernetes/example-faults.js';
import { readRecording } from '../../real-hosts/recording.js';
import { criFile, podLogs } from '../logs/host-logs.js';
import { day, type Lifetime, type Scene } from './scene.js';

const pki = '/etc/kubernetes/pki';
const { files: manifests, observations } = readRecording('healthy');

async function issue(
  name: string,
  { age, left }: Lifetime,
  nowMs: number,
  ca?: { cert: string; key: string },
) {
  const { cert, private: key } = await generate([{ name: 'commonName', value: name }], {
    keyType: 'ec',
    algorithm: 'sha256',
    notBeforeDate: new Date(nowMs - age * 1_000),
    notAfterDate: new Date(nowMs + left * 1_000),
    extensions: [{ name: 'basicConstraints', cA: ca === undefined, critical: true }],
    ...(ca && { ca }),
  });
  return { cert, key };
}

const long = { age: 1_000 * day, left: 2_650 * day };
/** etcd and Kubernetes share it. */
const authority = await issue('ca', long, observations.etcd.probedAtMs);
const leaf = await issue('m1', long, observations.etcd.probedAtMs, authority);

export async function writeHostFiles(scene: Scene, nowMs: number): Promise<Record<string, string>> {
  const pairs = new Map([
    ...['ca', 'etcd/ca'].map((name) => [name, authority] as const),
    ...['apiserver', 'etcd/server', 'etcd/peer', 'etcd/healthcheck-client'].map(
      (name) => [name, leaf] as const,
    ),
  ]);
  for (const [name, lifetime] of scene.certificates) {
    pairs.set(name, await issue(name, lifetime, nowMs, authority));
  }
  for (const [name, retired] of scene.retiredAuthorities) {
    const bundle = [authority.cert, (await issue('old-ca', retired, nowMs)).cert];
    pairs.set(name, { ...authority, cert: (retired.isFirst ? bundle.toReversed() : bundle).join('\n') });
  }
  const files = [...pairs].flatMap(([name, { cert, key }]) => [
    [`${pki}/${name}.crt`, cert],
    [`${pki}/${name}.key`, key],
  ]);
  return { ...masterFiles, ...manifests, ...Object.fromEntries(files), ...writeLogs(scene, nowMs) };
}

function writeLogs({ uptime, restarts, logLines }: Scene, nowMs: number): Record<string, string> {
  const writeRun = (start: number, lines: Scene['logLines']): string =>
    [
      [start, { msg: 'Running: ', args: ['etcd'] }] as const,
      [start - 3, { msg: 'ready to serve client requests' }] as const,
      ...lines.filter(([age]) => age < start - 3).toSorted(([one], [other]) => other - one),
    ]
      .map(([age, line]) => {
        const ts = new Date(nowMs - age * 1_000);
        return criFile([JSON.stringify({ level: 'info', ts, caller: 'etcd.go:1', ...line })], ts.getTime());
      })
      .join('');
  return {
    [`${podLogs}/${restarts?.count ?? 0}.log`]: writeRun(uptime, logLines),
    ...(restarts && {
      [`${podLogs}/${restarts.count - 1}.log`]: writeRun(uptime + 4 + restarts.ranFor, [
        [uptime + 4, restarts.end],
      ]),
    }),
  };
}
