/** Collects the activity from changes: first from a history, and then from a live watch. */

import type { LoggedChange } from '../../../../../node-core/offline/history/log-history.js';
import type { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../../../base/bytes/byte-string.js';
import { hourMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { describeValue } from '../../../../kubernetes/codec/describe.js';
import { type FieldSelection, selectFields } from '../../../../kubernetes/codec/field-selection.js';
import { readLastRun } from '../../../../kubernetes/codec/last-run.js';
import { type KubeMap, listAt, textAt } from '../../../../kubernetes/codec/tree.js';
import { evictionReason } from '../../../../kubernetes/codec/writer.js';
import { findWriterOfValues } from '../../../../kubernetes/codec/writer-scan.js';
import { briefMessageAt, timeAt } from '../../../../kubernetes/tail/object-facts.js';
import { expiringResources } from '../../timeline/incidents/read-deletions.js';
import type { RegistryPlace } from '../../timeline/registry-places.js';
import type { Activity, Edit, MirroredRun, NodeState, NotedWrite, ObjectWrite, Tenure } from './activity.js';
import { findEdit, findEviction, guessEdit, isController } from './edits.js';

const leaseFields = selectFields(['metadata.labels', 'spec.holderIdentity', 'spec.renewTime']);
const nodeFields = selectFields([
  'metadata.creationTimestamp',
  'status.conditions',
  'status.nodeInfo.bootID',
]);
const mirrorFields = selectFields(['spec.nodeName', 'status.containerStatuses']);

const staticPodName = /^(etcd|kube-apiserver|kube-scheduler|kube-controller-manager)-/u;

const findStaticProgram = ({ namespace, name }: RegistryPlace): string | undefined =>
  namespace === 'kube-system' ? staticPodName.exec(name)?.[1] : undefined;

function findLeaseProgram({ namespace, name }: RegistryPlace): Tenure['program'] | undefined {
  if (namespace !== 'kube-system') {
    return undefined;
  }
  if (name === 'kube-scheduler' || name === 'kube-controller-manager') {
    return name;
  }
  return name.startsWith('apiserver-') ? 'kube-apiserver' : undefined;
}

const hasEvictionMark = (value: Uint8Array): boolean =>
  Buffer.from(value.buffer, value.byteOffset, value.length).includes(evictionReason);

/** A test without decoding, which is cheap enough for a flood. A pod's spec hardly changes. */
export function mayShowActivity(place: RegistryPlace, value: Uint8Array): boolean {
  switch (place.resource) {
    case 'leases':
      return findLeaseProgram(place) !== undefined;
    case 'pods':
      return findStaticProgram(place) !== undefined || hasEvictionMark(value);
    default:
      return !expiringResources.includes(place.resource);
  }
}

function decode(kv: KeyValue | undefined, selection?: FieldSelection): KubeMap | undefined {
  const value = kv && describeValue(kv.value, selection);
  return value?.kind === 'object' ? value.tree : undefined;
}

function judgeUpdate(write: ObjectWrite, old: KeyValue | undefined, kv: KeyValue): Edit | undefined {
  if (isController(findWriterOfValues(old?.value, kv.value))) {
    return undefined;
  }
  const [before, after] = [decode(old), decode(kv)];
  return after && (before ? findEdit(write, before, after) : guessEdit(write, after));
}

/** After this many edits of an object in a row, only one in this many is decoded. Its row merely counts them. */
const streakMin = 50;

/** An API server renews its Lease every 10 s. */
const renewalPauseMs = 12_000;

/** A session keeps no more edits than this. */
const editsMax = 20_000;

export class ActivityReader {
  #edits: Edit[];
  readonly #tenures: Map<ByteString, Tenure[]>;
  readonly #nodeStates: Map<string, NodeState[]>;
  readonly #mirroredRuns: MirroredRun[];
  readonly #streaks = new Map<ByteString, number>();
  /** True if `take` has more to tell than a later renewal of a Lease. */
  hasNews = false;

  constructor({ edits, tenures, nodeStates, mirroredRuns }: Activity) {
    this.#edits = [...edits];
    this.#tenures = Map.groupBy(tenures, ({ key }) => key);
    this.#nodeStates = Map.groupBy(nodeStates, ({ node }) => node);
    this.#mirroredRuns = [...mirroredRuns];
  }

  /** Returns all that was noted, except the edits that are older than an hour. */
  take(nowMs: number): Activity {
    this.hasNews = false;
    if (this.#streaks.size > editsMax) {
      this.#streaks.clear();
    }
    this.#edits = this.#edits
      .filter(({ time }) => (time.latestMs ?? nowMs) >= nowMs - hourMs)
      .slice(-editsMax);
    return {
      edits: this.#edits.toSorted((one, other) => one.revision - other.revision),
      tenures: [...this.#tenures.values()].flat(),
      nodeStates: [...this.#nodeStates.values()].flat(),
      mirroredRuns: [...this.#mirroredRuns],
    };
  }

  /**
   * Notes a put for which `mayShowActivity` holds. The puts of one key must come in their order.
   * @param change with decrypted values
   */
  note(write: NotedWrite, { kv, previous }: Pick<LoggedChange, 'kv' | 'previous'>): void {
    const old = typeof previous === 'object' && previous.value.length > 0 ? previous : undefined;
    const { resource } = write.place;
    if (resource === 'leases') {
      this.#noteRenewal(write, decode(kv, leaseFields));
    } else if (resource === 'pods') {
      this.#notePod(write, old, kv);
    } else if (previous !== 'absent') {
      this.#noteUpdate(write, old, kv);
    }
    if (resource === 'nodes') {
      // Only the previous value shows that the first write of the history follows a reboot.
      for (const each of this.#nodeStates.has(safeText(write.place.name)) ? [kv] : [old, kv]) {
        this.#noteNode(write, decode(each, nodeFields));
      }
    }
  }

  #noteUpdate(write: ObjectWrite, old: KeyValue | undefined, kv: KeyValue): void {
    const streak = this.#streaks.get(write.key) ?? 0;
    const isCounted = streak >= streakMin && streak % streakMin !== 0;
    const edit = isCounted ? { ...write, action: 'changed', writer: undefined } : judgeUpdate(write, old, kv);
    this.#addEdit(edit);
    if (edit === undefined) {
      this.#streaks.delete(write.key);
    } else {
      this.#streaks.set(write.key, streak + 1);
    }
  }

  #addEdit(edit: Edit | undefined): void {
    if (edit !== undefined) {
      this.#edits.push(edit);
      this.hasNews = true;
    }
  }

  /** An API server keeps its Lease's holder when it restarts. The identity of a controller begins with its host: `m1_UUID`. */
  #noteRenewal(
    { key, place, revision, floorMs = 0, unknownRevisions: unknown }: NotedWrite,
    lease: KubeMap | undefined,
  ): void {
    const [holder, renewedMs] = [textAt(lease, 'spec', 'holderIdentity'), timeAt(lease, 'spec', 'renewTime')];
    const program = findLeaseProgram(place);
    if (holder === '' || renewedMs === undefined || program === undefined) {
      return;
    }
    // A renewal gets its time before it is sent, and can then wait for etcd.
    const atMs = Math.max(renewedMs, floorMs);
    const own = this.#tenures.get(key) ?? [];
    const last = own.at(-1);
    if (last?.holder === holder && atMs - last.toMs <= renewalPauseMs) {
      own[own.length - 1] = {
        ...last,
        toMs: atMs,
        toRevision: revision,
        unknownRevisions: { ...last.unknownRevisions, last: unknown },
      };
      return;
    }
    const host = textAt(lease, 'metadata', 'labels', 'kubernetes.io/hostname') || holder.replace(/_.*/su, '');
    this.#tenures.set(key, [
      ...own,
      {
        key,
        program,
        holder,
        host: safeText(host),
        fromMs: atMs,
        toMs: atMs,
        fromRevision: revision,
        toRevision: revision,
        unknownRevisions: { first: unknown, last: unknown },
      },
    ]);
    this.hasNews = true;
  }

  #notePod(write: ObjectWrite, old: KeyValue | undefined, kv: KeyValue): void {
    const program = findStaticProgram(write.place);
    const pod = decode(kv, program === undefined ? undefined : mirrorFields);
    if (program === undefined) {
      this.#addEdit(pod && findEviction(write, decode(old), pod));
      return;
    }
    const [node, lastRun] = [safeText(textAt(pod, 'spec', 'nodeName')), pod && readLastRun(pod, program)];
    const known = this.#mirroredRuns.findLast((run) => run.program === program && run.node === node);
    const startMs = timeAt(listAt(pod, 'status', 'containerStatuses')[0], 'state', 'running', 'startedAt');
    if (startMs !== known?.startMs || lastRun?.startMs !== known?.lastRun?.startMs) {
      this.#mirroredRuns.push({ program, node, startMs, lastRun });
      this.hasNews = true;
    }
  }

  #noteNode({ place, time }: ObjectWrite, object: KubeMap | undefined): void {
    const ready = listAt(object, 'status', 'conditions').find((each) => textAt(each, 'type') === 'Ready');
    if (ready === undefined) {
      return;
    }
    const [node, status] = [safeText(place.name), textAt(ready, 'status')];
    const message = status === 'False' ? safeText(briefMessageAt(ready)) : 'the kubelet did not report';
    const state = {
      node,
      time,
      bootId: textAt(object, 'status', 'nodeInfo', 'bootID'),
      createdMs: timeAt(object, 'metadata', 'creationTimestamp'),
      sinceMs: timeAt(ready, 'lastTransitionTime'),
      trouble: status === 'True' ? undefined : message,
    };
    const own = this.#nodeStates.get(node) ?? [];
    const last = own.at(-1);
    if (last?.bootId !== state.bootId || last.sinceMs !== state.sinceMs) {
      this.#nodeStates.set(node, [...own, state]);
      this.hasNews = true;
    }
  }
}
