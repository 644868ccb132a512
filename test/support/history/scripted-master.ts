/** A master whose programs write what the real ones write, and that a test can break. */

import { readActivity } from '../../../source/keyspace/history/recent/activity/read-activity.js';
import { ChangeReader } from '../../../source/keyspace/history/timeline/change-reader.js';
import { readScripted } from './read-scripted.js';
import { ScriptedHistory } from './scripted-history.js';

const stamp = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 19)}Z`;

export class ScriptedMaster {
  readonly history: ScriptedHistory;
  #schedulers = 0;
  #bootId = 'boot-1';
  readonly #createdMs: number;

  constructor(startMs: number) {
    this.history = new ScriptedHistory(startMs);
    this.#createdMs = startMs - 86_400_000;
    this.history.put('/registry/namespaces/default', {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'default' },
    });
    this.reportNode('True', this.#createdMs);
  }

  #renew(name: string, holderIdentity: string, labels = {}): void {
    const spec = { holderIdentity, renewTime: new Date(this.history.nowMs).toISOString() };
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { labels }, spec };
    this.history.put(`/registry/leases/kube-system/${name}`, lease);
  }

  /** The API server renews its Lease every ten seconds, and keeps its holder across restarts. */
  run(seconds: number): this {
    for (let second = 0; second < seconds; second += 2) {
      this.history.nowMs += 2_000;
      this.#renew('kube-scheduler', `m1_${this.#schedulers}`);
      if (second % 10 === 0) {
        this.#renew('apiserver-abc', 'apiserver-abc_1', { 'kubernetes.io/hostname': 'm1' });
      }
    }
    return this;
  }

  /** Nothing is written, and no program ends. */
  pause(seconds: number): this {
    this.history.nowMs += seconds * 1_000;
    return this;
  }

  /** The scheduler exits when it loses its Lease. The kubelet reports the new container once it can. */
  stopApiServer(seconds: number, end: object = { exitCode: 1, reason: 'Error' }): this {
    const terminated = {
      startedAt: stamp(this.history.nowMs - 20_000),
      finishedAt: stamp(this.history.nowMs),
      ...end,
    };
    this.pause(seconds);
    this.#schedulers += 1;
    const state = { running: { startedAt: stamp(this.history.nowMs - 2_000) } };
    this.run(10).reportPod('kube-apiserver', { state, lastState: { terminated } });
    return this;
  }

  cutPower(seconds: number): this {
    this.#bootId += '+';
    this.stopApiServer(seconds, { exitCode: 255, reason: 'Unknown' });
    return this.reportNode('True', this.#createdMs);
  }

  reportPod(name: string, status: object): void {
    const pod = { spec: { nodeName: 'm1' }, status: { containerStatuses: [{ name, ...status }] } };
    this.history.put(`/registry/pods/kube-system/${name}-m1`, { apiVersion: 'v1', kind: 'Pod', ...pod });
  }

  reportNode(status: string, sinceMs = this.history.nowMs, message = '', node = 'm1'): this {
    const conditions = [{ type: 'Ready', status, message, lastTransitionTime: stamp(sinceMs) }];
    const fields = { status: { conditions, nodeInfo: { bootID: this.#bootId } } };
    return this.write(`minions/${node}`, 'Node', 'kubelet', fields);
  }

  /**
   * Writes an object with the managedFields of one writer, who owns its top-level fields.
   * @param manager undefined for a write that the API server does not record
   */
  write(path: string, kind: string, manager: string | undefined, fields: object, metadata = {}): this {
    const key = `/registry/${path}`;
    const old = JSON.parse(String(this.history.keys.get(key)?.value ?? '{}'));
    const fieldsV1 = Object.fromEntries(Object.keys(fields).map((name) => [`f:${name}`, {}]));
    const managedFields = [
      ...(old.metadata?.managedFields ?? []).filter(
        (entry: { manager: string }) => entry.manager !== manager,
      ),
      ...(manager === undefined
        ? []
        : [{ manager, operation: 'Update', time: stamp(this.history.nowMs), fieldsV1 }]),
    ];
    const identity = { uid: path, name: path.split('/').at(-1), creationTimestamp: stamp(this.#createdMs) };
    const object = {
      ...old,
      ...fields,
      metadata: { ...identity, ...old.metadata, ...metadata, managedFields },
    };
    this.history.put(key, { apiVersion: 'v1', kind, ...object });
    return this;
  }

  async read() {
    const timeline = await readScripted(this.history, { kind: 'time', atMs: this.history.nowMs - 3_600_000 });
    const ports = { reader: new ChangeReader(this.history, {}), pace: async () => undefined };
    return { ...timeline, activity: await readActivity(timeline, ports) };
  }
}
