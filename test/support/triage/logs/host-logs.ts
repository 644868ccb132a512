/** Hosts with logs: lines that real etcds wrote, in the envelopes of container runtimes and of the journal. */

import { readFileSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { HostEtcd, Installation } from '../../../../source/etcd/distributions/installation.js';
import type { HostTree } from '../../hosts/host-tree.js';

export type LoggedVersion = '3.4' | '3.6' | '3.7';

/** The lines of a real etcd in a state. `etcd-VERSION.txt` has them under `== STATE`, without zap's stack traces. */
export function realLines(version: LoggedVersion, state: string): readonly string[] {
  const text = readFileSync(join(import.meta.dirname, `etcd-${version}.txt`), 'utf8');
  const section = text.split(/^== /mu).find((each) => each.startsWith(`${state}\n`));
  if (section === undefined) {
    throw new Error(`no lines of etcd ${version} in the state ${state}`);
  }
  return section.trimEnd().split('\n').slice(1);
}

export const manifest = '/etc/kubernetes/manifests/etcd.yaml';
export const podLogs = '/var/log/pods/kube-system_etcd-m1_0123456789abcdef0123456789abcdef/etcd';

export function etcdOf(installation: Installation = { kind: 'kubeadm', manifest }): HostEtcd {
  return { installation, name: 'm1', peerUrls: [], clientUrls: [], metricsUrls: [], quotaBytes: undefined };
}

/** A file of the CRI, whose lines are all written at one time. */
export const criFile = (lines: readonly string[], atMs: number): string =>
  lines.map((line) => `${new Date(atMs).toISOString()} stderr F ${line}\n`).join('');

export interface Invocation {
  readonly atMs: number;
  /** A line that begins with `systemd: ` is systemd's own, and one with `<2>` has the priority `crit`. */
  readonly lines: readonly string[];
}

/** Puts a `journalctl` first on the PATH that prints these invocations, by unit or `kernel`, as systemd 252 does. */
export async function installJournal(
  t: TestContext,
  host: HostTree,
  units: Readonly<Record<string, readonly Invocation[]>>,
): Promise<void> {
  const files = Object.entries(units).map(([unit, invocations]) => [
    `/journal/${unit === 'kernel' ? '_TRANSPORT=kernel' : `--unit=${unit}.service`}`,
    invocations.flatMap(toRecords).toReversed().join(''),
  ]);
  await host.write(Object.fromEntries(files));
  await installJournalctl(
    t,
    host,
    `for match; do :; done; cat "${host.root}/journal/$match" 2>/dev/null; exit 0`,
  );
}

export async function installJournalctl(t: TestContext, host: HostTree, script: string): Promise<void> {
  await host.write({
    '/var/log/journal/machine/system.journal': '',
    '/bin/journalctl': `#!/bin/sh\n${script}\n`,
  });
  await chmod(join(host.root, 'bin/journalctl'), 0o755);
  const path = process.env['PATH'];
  process.env['PATH'] = `${host.root}/bin:${path}`;
  t.after(() => {
    process.env['PATH'] = path;
  });
}

function toRecords({ atMs, lines }: Invocation, index: number): readonly string[] {
  const id = index.toString(16).padStart(32, '0');
  return lines.map((line) => {
    const text = line.replace(/^systemd: |^<2>/u, '');
    const record = {
      __REALTIME_TIMESTAMP: `${atMs}000`,
      _BOOT_ID: 'a7002b8ec005425aab40e2fb10f4e9c5',
      PRIORITY: line.startsWith('<2>') ? '2' : '6',
      MESSAGE: text.includes('\x1b') ? [...Buffer.from(text)] : text,
      ...(line.startsWith('systemd: ')
        ? { _PID: '1', INVOCATION_ID: id }
        : { _PID: '77', _SYSTEMD_INVOCATION_ID: id }),
    };
    return `${JSON.stringify(record)}\n`;
  });
}
