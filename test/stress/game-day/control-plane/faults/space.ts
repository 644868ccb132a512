/** Faults that fill etcd. */

import { encode } from '../../checks/gateway.js';
import { insist } from '../../cluster.js';
import { type Master, quotaBytes } from '../master.js';
import { probeWrite } from '../probe.js';
import { defineKind, deleteStored, readStored, selectPrefix } from '../workload.js';
import type { ControlPlaneFault } from './fault.js';

/** etcd's default for `--max-request-bytes`. */
const requestLimitBytes = 1.5 * 2 ** 20;
const transactionLimit = 128;
const stormEvents = 5_000;
const reportBytes = 50_000;

const numberedName = (number: number): string => `copy-${String(number).padStart(6, '0')}`;

/** Copies the object `numberedName(0)` past the API server, which would need minutes. Names of one length keep the value valid. */
async function multiply(master: Master, prefix: string, count: number): Promise<void> {
  const original = (await readStored(master, `${prefix}${numberedName(0)}`)).toString('latin1');
  const batch = Math.min(transactionLimit, Math.floor(requestLimitBytes / 2 / original.length));
  for (let first = 1; first < count; first += batch) {
    const success = Array.from({ length: batch }, (_, index) => numberedName(first + index)).map((name) => ({
      request_put: {
        key: encode(`${prefix}${name}`),
        value: encode(Buffer.from(original.replaceAll(numberedName(0), name), 'latin1')),
      },
    }));
    await insist('copying objects', () => master.gateway.call('kv/txn', { success }));
  }
}

/** Deletes keys, and gives their space back. */
async function reclaim(master: Master, prefix: string): Promise<void> {
  await deleteStored(master, prefix);
  const { header } = await insist('reading the revision', () =>
    master.gateway.call('kv/range', { key: encode('/') }),
  );
  const pki = '/etc/kubernetes/pki/etcd';
  await master.host.run(
    `export ETCDCTL_CACERT=${pki}/ca.crt ETCDCTL_CERT=${pki}/peer.crt ETCDCTL_KEY=${pki}/peer.key
    export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_COMMAND_TIMEOUT=60s
    etcdctl compact --physical ${header.revision} 2>&1 | grep compacted; etcdctl defrag; etcdctl alarm disarm`,
  );
}

/** History fills the database, so compaction and defragmentation are the remedy. */
export const noSpace: ControlPlaneFault = {
  name: 'no-space',
  isOutage: true,
  async cause({ master }) {
    const put = { key: encode('/filler'), value: encode(Buffer.alloc(2 ** 20)) };
    await master.waitFor('the alarm', async () => {
      for (let isTaken = true; isTaken;) {
        isTaken = (await master.gateway.call('kv/put', put)) !== undefined;
      }
      return (await probeWrite(master)).body.includes('database space exceeded');
    });
    return {
      codes: ['nospace-alarm'],
      names: ['NOSPACE'],
      // The API server cannot renew its lease, and then looks as if it had stopped.
      surface: () =>
        master.waitFor('the end of the lease', async () => {
          const range = await master.gateway.call('kv/range', selectPrefix('/registry/masterleases/'));
          return range !== undefined && range.kvs === undefined;
        }),
      hasRemedyCommand: true,
      undo: () => reclaim(master, '/filler'),
    };
  },
};

export const largeObject: ControlPlaneFault = {
  name: 'large-object',
  isOutage: false,
  async cause({ master, plan: { namespace, dice } }) {
    const writer = dice.pick(['argocd-controller', 'workflow-controller']);
    await defineKind(master, 'Workflow');
    const spec = { nodes: 'x'.repeat(Math.round(requestLimitBytes * dice.pick([0.9, 0.98]))) };
    const workflow = { apiVersion: 'acme.io/v1', kind: 'Workflow', metadata: { name: 'nightly' }, spec };
    await master.api.call('POST', `/apis/acme.io/v1/namespaces/${namespace}/workflows`, workflow, writer);
    return {
      codes: ['object-near-size-limit'],
      names: [`${namespace}/nightly`, writer],
      undo: () => deleteStored(master, '/registry/acme.io/workflows/'),
    };
  },
};

export const eventStorm: ControlPlaneFault = {
  name: 'event-storm',
  isOutage: false,
  async cause({ master, plan: { namespace, dice } }) {
    const writer = dice.pick(['kyverno', 'ingress-controller']);
    const now = new Date().toISOString();
    const event = {
      metadata: { name: numberedName(0) },
      involvedObject: { kind: 'Pod', namespace, name: 'web-0' },
      type: 'Warning',
      reason: 'PolicyViolation',
      source: { component: writer },
      firstTimestamp: now,
      lastTimestamp: now,
    };
    await master.api.call('POST', `/api/v1/namespaces/${namespace}/events`, event, writer);
    const prefix = `/registry/events/${namespace}/`;
    await multiply(master, prefix, stormEvents);
    return { codes: ['event-flood'], names: [writer], undo: () => reclaim(master, prefix) };
  },
};

export const floodingKind: ControlPlaneFault = {
  name: 'flooding-kind',
  isOutage: false,
  async cause({ master, plan: { namespace, dice } }) {
    const writer = dice.pick(['trivy-operator', 'reports-controller']);
    await defineKind(master, 'Report');
    const report = {
      apiVersion: 'acme.io/v1',
      kind: 'Report',
      metadata: { name: numberedName(0) },
      results: 'x'.repeat(reportBytes),
    };
    await master.api.call('POST', `/apis/acme.io/v1/namespaces/${namespace}/reports`, report, writer);
    const prefix = `/registry/acme.io/reports/${namespace}/`;
    await multiply(master, prefix, (0.4 * quotaBytes) / reportBytes);
    return { codes: ['object-flood'], names: ['reports', writer], undo: () => reclaim(master, prefix) };
  },
};
