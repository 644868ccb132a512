import type { EtcdClient } from '../../etcd/client/api.js';
import type { KeyCheck } from '../../etcd/distributions/key-check.js';
import { openHost } from '../../host/host-files.js';
import { openKeyring } from '../../kubernetes/encryption/open-keyring.js';
import { checkKeys } from '../../triage/probe-backups.js';
import type { RescuePorts } from './situation.js';

/** The cluster may be down, so the check is short. It reads some values of every kind in any case. */
const budget = { values: 200_000, bytes: 512e6, ms: 10_000 };

/** The keyring would advise flags that give it other keys, but only the keys of the API server count here. */
const reasons = { 'no-configuration': 'no API server on this host has a usable EncryptionConfiguration' };

/** Tries the keys of this host's API server on a served backup. */
export function checkHostKeys(client: EtcdClient, ports: RescuePorts): Promise<KeyCheck> {
  const { nowMs, signal, onProgress } = ports;
  const sources = { given: undefined, host: openHost(ports.environment), kv: client.kv, nowMs };
  return checkKeys(client, () => openKeyring(sources), { signal, onProgress, now: nowMs, budget }, reasons);
}
