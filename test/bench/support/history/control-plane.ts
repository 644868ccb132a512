/** The requests of an API server with 100 nodes and 2,000 pods: about 13 a second, and 10 kB. */

import type { ProposalKind } from '../../../../node-core/server/apply/results.js';
import {
  CompactionRequest,
  Compare,
  Compare_CompareTarget as CompareTarget,
  DeleteRangeRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { newWriter } from '../../../../proto/wire.js';
import { encodeObject, type PlainObject } from '../../../support/kubernetes/encode-object.js';
import { encodePod, podNameOf, podNamespaceOf } from '../../../support/kubernetes/stored-pods.js';
import { seededRandom } from '../../../support/seeded-random.js';

const nodes = 100;
const pods = 2_000;
const configMaps = 2_000;
export const eventSeconds = 3_600;
const compactionSeconds = 300;

const podKey = (number: number): string => `/registry/pods/${podNamespaceOf(number)}/${podNameOf(number)}`;
const formatTime = (second: number): string => new Date(second * 1_000).toISOString().replace('.000', '');
const nameWriter = (manager: string, apiVersion: string, time: string, fieldsV1: PlainObject) => [
  { manager, operation: 'Update', apiVersion, time, fieldsType: 'FieldsV1', fieldsV1 },
];

/** Encoding takes a while, so each object is a copy of one with this time. */
const templateSecond = 0x6fed_cba9;
const templates = new Map<string, Buffer>();
const encodeVarint = (value: number): Uint8Array => newWriter().uint32(value).finish();
const templateTime = encodeVarint(templateSecond);

function replaceAll(bytes: Buffer, old: Uint8Array, replacement: Uint8Array): Buffer {
  for (let at = bytes.indexOf(old); at >= 0; at = bytes.indexOf(old, at + old.length)) {
    bytes.set(replacement, at);
  }
  return bytes;
}

function copyTemplate(name: string, second: number, encode: () => Buffer): Buffer {
  const template = templates.get(name) ?? encode();
  templates.set(name, template);
  return replaceAll(Buffer.from(template), templateTime, encodeVarint(second));
}

const encodeLeaseObject = (namespace: string, name: string, second: number): Buffer =>
  copyTemplate(name, second, () => encodeLeaseTemplate(namespace, name));

const nameEvent = (pod: number, second: number): string => `${podNameOf(pod)}.${second.toString(16)}`;

function encodeEvent(pod: number, second: number): Buffer {
  const event = copyTemplate(podNamespaceOf(pod), second, () => encodeEventTemplate(podNamespaceOf(pod)));
  replaceAll(event, Buffer.from(nameEvent(0, templateSecond)), Buffer.from(nameEvent(pod, second)));
  return replaceAll(event, Buffer.from(podNameOf(0)), Buffer.from(podNameOf(pod)));
}

function encodeLeaseTemplate(namespace: string, name: string): Buffer {
  const apiVersion = 'coordination.k8s.io/v1';
  const time = formatTime(templateSecond);
  const fields = { 'f:spec': { 'f:holderIdentity': {}, 'f:leaseDurationSeconds': {}, 'f:renewTime': {} } };
  const managedFields = nameWriter('kubelet', apiVersion, time, fields);
  return encodeObject(apiVersion, 'Lease', {
    metadata: { name, namespace, uid: `6f1c2b9e-0000-4000-8000-${name.padStart(12, '0')}`, managedFields },
    spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime: time },
  });
}

function encodeEventTemplate(namespace: string): Buffer {
  const [time, name] = [formatTime(templateSecond), nameEvent(0, templateSecond)];
  const fields = { 'f:count': {}, 'f:involvedObject': {}, 'f:message': {}, 'f:reason': {}, 'f:type': {} };
  return encodeObject('v1', 'Event', {
    metadata: {
      name,
      namespace,
      creationTimestamp: time,
      managedFields: nameWriter('kubelet', 'v1', time, fields),
    },
    involvedObject: { kind: 'Pod', namespace, name: podNameOf(0) },
    reason: 'Pulled',
    message: 'Container image "registry.example.com/shop/web:1.4.2" already present on machine',
    lastTimestamp: time,
    count: 1,
    type: 'Normal',
  });
}

/** No two versions of a pod have the same bytes. */
function encodePodVersion(number: number, revision: number): Buffer {
  const pod = encodePod(number);
  pod.write((revision % 0x1_0000).toString(16).padStart(4, '0'), pod.indexOf('-46b3-') + 1, 'latin1');
  return pod;
}

export class ControlPlane {
  readonly keys = new Map<string, KeyValue>();
  /** The keys of each lease. */
  readonly leases = new Map<bigint, string[]>();
  revision = 1;
  propose: (kind: ProposalKind, body: Uint8Array, requestId: bigint) => void = () => undefined;
  readonly #random = seededRandom(27);
  #oldestPod = 0;
  #lease = 0n;
  /** The member's bits, the time of its start, and a counter. */
  #lastId = 0x694d_9a00_0000_0000n;
  #compactable = 1;

  constructor() {
    for (let number = 0; number < pods; number += 1) {
      this.#put(podKey(number), encodePod(number));
    }
    for (let number = 0; number < configMaps; number += 1) {
      const metadata = { name: `settings-${number}`, namespace: podNamespaceOf(number) };
      const value = encodeObject('v1', 'ConfigMap', { metadata, data: { file: 'x'.repeat(1_000) } });
      this.#put(`/registry/configmaps/${metadata.namespace}/${metadata.name}`, value);
    }
  }

  /** @param second Unix time */
  run(second: number): void {
    const leader = second % 2 === 0 ? 'kube-scheduler' : 'kube-controller-manager';
    this.#put(`/registry/leases/kube-system/${leader}`, encodeLeaseObject('kube-system', leader, second));
    for (let node = second % 10; node < nodes; node += 10) {
      const value = encodeLeaseObject('kube-node-lease', `node-${node}`, second);
      this.#put(`/registry/leases/kube-node-lease/node-${node}`, value);
    }
    if (second % 60 === 0 || this.#lease === 0n) {
      this.#changeLeases();
    }
    this.#changePod(second);
    if (second % compactionSeconds === 0) {
      this.#markCompaction();
    }
  }

  compact(revision: number): void {
    this.#propose('compaction', CompactionRequest.encode({ revision }));
  }

  #propose(kind: ProposalKind, body: Uint8Array): void {
    this.#lastId += 1n;
    this.propose(kind, body, this.#lastId);
  }

  #changePod(second: number): void {
    if (second % 10 === 0) {
      this.#delete(podKey(this.#oldestPod));
      this.#oldestPod += 1;
    }
    const pod = this.#oldestPod + (second % 10 === 0 ? pods - 1 : this.#random.below(pods));
    const before = this.keys.get(podKey(pod))?.modRevision;
    this.#put(podKey(pod), encodePodVersion(pod, this.revision));
    if (before !== undefined && this.#random.chance(5)) {
      // A lost race.
      this.#compareAndPut(Buffer.from(podKey(pod)), before, encodePodVersion(pod, this.revision), 0n);
    }
    const key = `/registry/events/${podNamespaceOf(pod)}/${nameEvent(pod, second)}`;
    this.#put(key, encodeEvent(pod, second), this.#lease);
    this.leases.get(this.#lease)?.push(key);
  }

  /** The events of a minute share a lease. */
  #changeLeases(): void {
    // etcd draws the id of a lease from its request ids.
    this.#lastId += 1n;
    this.#lease = this.#lastId;
    this.leases.set(this.#lease, []);
    this.#propose('leaseGrant', LeaseGrantRequest.encode({ id: this.#lease, ttl: eventSeconds }));
    const [[id, expired] = [0n, undefined]] = this.leases.size > eventSeconds / 60 ? this.leases : [];
    if (expired !== undefined) {
      this.#propose('leaseRevoke', LeaseRevokeRequest.encode({ id }));
      this.leases.delete(id);
      this.revision += 1;
    }
    for (const key of expired ?? []) {
      this.keys.delete(key);
    }
  }

  #markCompaction(): void {
    const key = Buffer.from('compact_rev_key');
    const value = Buffer.from(String(this.#compactable));
    const version = this.keys.get('compact_rev_key')?.version ?? 0;
    this.#proposeTxn(Compare.create({ key, target: CompareTarget.VERSION, version }), {
      requestPut: PutRequest.create({ key, value }),
    });
    this.#store('compact_rev_key', value, 0n);
    this.compact(this.#compactable);
    this.#compactable = this.revision;
  }

  #put(key: string, value: Uint8Array, lease = 0n): void {
    this.#compareAndPut(Buffer.from(key), this.keys.get(key)?.modRevision ?? 0, value, lease);
    this.#store(key, value, lease);
  }

  #delete(name: string): void {
    const [key, modRevision] = [Buffer.from(name), this.keys.get(name)?.modRevision ?? 0];
    const requestDeleteRange = DeleteRangeRequest.create({ key });
    this.#proposeTxn(Compare.create({ key, target: CompareTarget.MOD, modRevision }), { requestDeleteRange });
    this.keys.delete(name);
    this.revision += 1;
  }

  #compareAndPut(key: Uint8Array, modRevision: number, value: Uint8Array, lease: bigint): void {
    const requestPut = PutRequest.create({ key, value, lease });
    this.#proposeTxn(Compare.create({ key, target: CompareTarget.MOD, modRevision }), { requestPut });
  }

  #proposeTxn(compare: Compare, operation: Partial<RequestOp>): void {
    const get = RequestOp.create({ requestRange: RangeRequest.create({ key: compare.key }) });
    const failure = compare.modRevision === 0 ? [] : [get];
    this.#propose(
      'txn',
      TxnRequest.encode({ compare: [compare], success: [RequestOp.create(operation)], failure }),
    );
  }

  #store(name: string, value: Uint8Array, lease: bigint): void {
    this.revision += 1;
    const { createRevision = this.revision, version = 0 } = this.keys.get(name) ?? {};
    const fields = { key: Buffer.from(name), value, lease, createRevision, version: version + 1 };
    this.keys.set(name, KeyValue.create({ ...fields, modRevision: this.revision }));
  }
}
