import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { type HostFiles, oncePerHost } from '../../../host/host-files.js';
import type { Log } from '../../../host/logs/log.js';
import { readLogSource } from '../../../host/logs/log-source.js';
import { observeOrDefault } from '../../../host/observe.js';

/** Longer than `journalctl` may take. */
const timeoutMs = 3_000;

/** Reads etcd's own log from where this installation keeps it. Never rejects. */
export async function readEtcdLog(host: HostFiles, etcd: HostEtcd): Promise<Log> {
  const log = await observeOrDefault(
    { probe: 'reading the log of etcd', hides: 'host' },
    readOnce(host, supervisorOf(etcd).log),
    { parts: [], problem: 'reading it takes too long' },
    timeoutMs,
  );
  const isQuiet = /^(?:warn|error|panic|fatal)$/u.test(etcd.settings?.get('log-level') ?? '');
  return { ...log, parts: log.parts.map((part) => ({ ...part, isQuiet })) };
}

const readOnce = oncePerHost(readLogSource, (source) => JSON.stringify(source));
