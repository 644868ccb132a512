/** Collects the deletions of a history, with the facts that show their causes. */

import type { LoggedChange, LoggedRevision } from '../../../../../node-core/offline/history/log-history.js';
import type { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, prefixEnd } from '../../../../base/bytes/byte-string.js';
import { isBeingDeleted } from '../../../../kubernetes/codec/deletion.js';
import { guessPlural, ownerKeys, ownersOf } from '../../../../kubernetes/codec/owners.js';
import { type KubeMap, mapAt, textAt } from '../../../../kubernetes/codec/tree.js';
import { builtInKinds } from '../../../../kubernetes/objects/built-in-kinds.js';
import { findNeedlessReason, isMostlyRecreated } from '../../../../kubernetes/objects/recreated.js';
import type { ChangeReader } from '../change-reader.js';
import { findCommonPrefix } from '../key-commands.js';
import type { RegistryPlace } from '../registry-places.js';
import { findContainer } from './containers.js';
import type { ContainerWrite, Deletion, DeletionHistory, Relations, UnnamedDeletion } from './incident.js';

export interface DeletionPorts {
  readonly reader: ChangeReader;
  /** Reads a key from etcd's own history. Undefined if that revision is compacted. */
  readStored(key: ByteString, revision: number): Promise<KeyValue | undefined>;
}

interface ObjectChange {
  readonly key: ByteString;
  readonly place: RegistryPlace;
  readonly revision: number;
}

/** Objects of these resources expire constantly. */
export const expiringResources = ['events', 'masterleases', 'peerserverleases'];

/** Most deletions are of pods with a name from `generateName`, and their values are not worth reading. */
const hasGeneratedName = ({ resource, name }: RegistryPlace): boolean =>
  resource === 'pods' && /-[bcdfghjklmnpqrstvwxz2456789]{5}$/u.test(name);

/** The changes of one resource within this many revisions are read together. */
const batchRevisions = 1_000;
/** The maximum number of writes between the request to delete an object and its deletion. */
const stepsMax = 50;

/** Reads one block of revisions. */
export class DeletionReader {
  readonly #ports: DeletionPorts;
  readonly #deletions: Deletion[] = [];
  /** The deletions and the writes whose values are needed. */
  readonly #unread: (Deletion & ObjectChange)[] = [];
  readonly #writes: ObjectChange[] = [];
  readonly #unnamed: UnnamedDeletion[] = [];

  constructor(ports: DeletionPorts) {
    this.#ports = ports;
  }

  note(
    logged: LoggedRevision,
    change: LoggedChange,
    key: ByteString,
    place: RegistryPlace | undefined,
  ): void {
    const { revision, isLeaseEnd, omittedChanges, changes } = logged;
    if (!change.isDeletion) {
      if (place !== undefined && findContainer(place) !== undefined) {
        this.#writes.push({ key, place, revision });
      }
      return;
    }
    const previous = typeof change.previous === 'string' ? undefined : change.previous;
    const rest = omittedChanges !== undefined && change === changes.at(-1) && { omitted: omittedChanges };
    const deletion = { key, place, revision, fromRevision: revision, isLeaseEnd, ...rest };
    if (place === undefined) {
      const isRoutine = isLeaseEnd || (previous?.lease ?? 0n) !== 0n;
      const [writtenAt, createdAt] = [previous?.modRevision ?? 0, previous?.createRevision];
      this.#deletions.push({ ...deletion, writtenAt, createdAt, isRoutine });
    } else if (!expiringResources.includes(place.resource)) {
      const isRoutine = hasGeneratedName(place) || isRoutineObject(key, place, undefined);
      const object = { ...deletion, place, writtenAt: previous?.createRevision ?? 0, isRoutine };
      // The keys of one request are one incident, whatever their values say.
      const needsValue = logged.changes.length === 1 && !hasGeneratedName(place);
      (needsValue ? this.#unread : this.#deletions).push(object);
    }
  }

  noteUnnamed({ revision, isLeaseEnd, isComplete, blindRange }: LoggedRevision): void {
    if (!isComplete) {
      const { start = '', end = '' } = blindRange ?? {};
      const prefix = end === prefixEnd(start) ? start : findCommonPrefix(start, end);
      this.#unnamed.push({ revision, prefix, isLeaseEnd });
    }
  }

  async finish(): Promise<DeletionHistory> {
    const deletions = [...this.#deletions];
    for await (const [deletion, change] of this.#readChanges(this.#unread, 'both')) {
      deletions.push(await this.#addRelations(deletion, change));
    }
    const writes: ContainerWrite[] = [];
    for await (const [{ key, place, revision }, change] of this.#readChanges(this.#writes, 'new')) {
      const [container, { object }] = [findContainer(place), await this.#decode(key, revision, change?.kv)];
      if (container !== undefined) {
        const isUninstalling = textAt(object, 'metadata', 'labels', 'status') === 'uninstalling';
        const isTerminating = container.kind === 'release' ? isUninstalling : isMarked(object);
        const release = object && readRelations(place, object).release;
        writes.push({ container, root: place.root, revision, isTerminating, release });
      }
    }
    const byRevision = (one: { revision: number }, other: { revision: number }) =>
      one.revision - other.revision;
    return { deletions: deletions.sort(byRevision), writes: writes.sort(byRevision), unnamed: this.#unnamed };
  }

  /** Yields each wanted change with its values, or with undefined if the history lacks them. */
  async *#readChanges<Wanted extends ObjectChange>(wanted: readonly Wanted[], values: 'new' | 'both') {
    const batches = Map.groupBy(
      wanted,
      ({ place, revision }) => `${place.resource} ${Math.floor(revision / batchRevisions)}`,
    );
    for (const batch of batches.values()) {
      const open = new Map(batch.map((each) => [`${each.revision} ${each.key}`, each]));
      const prefix = batch.map(({ key }) => key).reduce(findCommonPrefix);
      const range = { fromRevision: batch[0]?.revision ?? 0, toRevision: batch.at(-1)?.revision ?? 0 };
      for await (const { revision, changes } of this.#ports.reader.readRevisions({ prefix }, range, values)) {
        for (const change of changes) {
          const id = `${revision} ${fromBytes(change.kv.key)}`;
          const each = open.get(id);
          if (each !== undefined && open.delete(id)) {
            yield [each, change] as const;
          }
        }
      }
      yield* [...open.values()].map((each) => [each, undefined] as const);
    }
  }

  /** Asks etcd for a value that the history lacks. */
  async #decode(key: ByteString, revision: number, logged: LoggedChange['previous'] | undefined) {
    const isKnown = typeof logged === 'object' && logged.value.length > 0;
    const kv = isKnown ? logged : await this.#ports.readStored(key, revision);
    return { kv, object: kv && (await this.#ports.reader.decode(kv)) };
  }

  async #addRelations(
    deletion: Deletion & ObjectChange,
    change: LoggedChange | undefined,
  ): Promise<Deletion> {
    const { key, place, revision } = deletion;
    const { kv, object } = await this.#decode(key, revision - 1, change?.previous);
    if (kv === undefined || object === undefined) {
      return deletion;
    }
    const isRoutine = isRoutineObject(key, place, object);
    const isDelayed = !isRoutine && isMarked(object) && kv.modRevision > 0;
    return {
      ...deletion,
      fromRevision: isDelayed ? await this.#findMarking(key, kv.modRevision) : revision,
      writtenAt: kv.createRevision,
      isRoutine,
      relations: readRelations(place, object),
    };
  }

  /** Goes back from a write of a marked object to the write that marked it. */
  async #findMarking(key: ByteString, marked: number): Promise<number> {
    let revision = marked;
    for (let step = 0; step < stepsMax; step += 1) {
      let previous: LoggedChange['previous'] | undefined;
      const range = { fromRevision: revision, toRevision: revision };
      for await (const { changes } of this.#ports.reader.readRevisions({ key }, range, 'both')) {
        previous = changes[0]?.previous;
      }
      const { kv, object } = await this.#decode(key, revision - 1, previous);
      if (kv === undefined || kv.modRevision === 0 || !isMarked(object)) {
        break;
      }
      revision = kv.modRevision;
    }
    return revision;
  }
}

const isMarked = (object: KubeMap | undefined): boolean => object !== undefined && isBeingDeleted(object);

export const findBuiltInKind = (key: ByteString, { root }: RegistryPlace) =>
  builtInKinds.find(({ directory }) => key.startsWith(directory, root.length));

/** Objects of these owners come and go with the pods. */
const passingOwners = ['Pod', 'Job'];

/** @param object undefined to judge by the key alone */
function isRoutineObject(key: ByteString, place: RegistryPlace, object: KubeMap | undefined): boolean {
  const kind = findBuiltInKind(key, place);
  const known = object ?? new Map([['metadata', new Map([['name', place.name]])]]);
  const reason = kind && findNeedlessReason(kind, known, () => true);
  return (
    reason === 'made-again' ||
    reason === 'finished' ||
    (object === undefined && kind !== undefined && isMostlyRecreated(kind)) ||
    place.resource === 'certificatesigningrequests' ||
    textAt(object, 'type') === 'bootstrap.kubernetes.io/token' ||
    mapAt(object, 'metadata', 'annotations').has('helm.sh/hook') ||
    ownersOf(object).references.some((owner) => passingOwners.includes(owner.kind))
  );
}

function readRelations(place: RegistryPlace, object: KubeMap): Relations {
  const annotation = (name: string): string => textAt(object, 'metadata', 'annotations', name);
  const release = annotation('meta.helm.sh/release-name');
  const claim = (field: string): string => textAt(object, 'spec', 'claimRef', field);
  const claimKey = `${place.root}persistentvolumeclaims/${claim('namespace')}/${claim('name')}`;
  const owners = ownersOf(object).references.flatMap((owner) => [
    owner.uid,
    ...ownerKeys(place, owner, guessPlural(owner)),
  ]);
  const application =
    textAt(object, 'metadata', 'labels', 'app.kubernetes.io/instance') ||
    annotation('argocd.argoproj.io/tracking-id').split(':')[0] ||
    textAt(object, 'metadata', 'labels', 'kustomize.toolkit.fluxcd.io/name');
  return {
    uid: textAt(object, 'metadata', 'uid'),
    owners: claim('uid') === '' ? owners : [...owners, claim('uid'), claimKey],
    release: release === '' ? undefined : `${annotation('meta.helm.sh/release-namespace')}/${release}`,
    application: application || undefined,
  };
}
