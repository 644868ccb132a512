// Going from a Kubernetes object to its owner.

import { toBytes } from '../../base/bytes/byte-string.js';
import { clampIndex } from '../../base/text/list-window.js';
import { safeText } from '../../base/text/safe-text.js';
import { type OwnerReference, type Owners, ownersOf } from '../../kubernetes/codec/owners.js';
import { registryKey } from '../../kubernetes/codec/registry-key.js';
import type { Intent } from '../state/intent.js';
import { step } from '../state/step.js';
import type { OwnerEvent, OwnerFate, OwnerSearch } from './owner-search.js';
import { shownContent, storedValue, type ValueState, type ValueStep } from './state.js';

const noOwners: Owners = ownersOf(undefined);

export function shownOwners(state: ValueState): Owners {
  const content = shownContent(state);
  return content.kind === 'present' ? content.nature.owners : noOwners;
}

/** Why the user cannot go to an owner now; undefined if they can. */
export function explainNoOwner(state: ValueState): string | undefined {
  if (shownOwners(state).total === 0) {
    return 'The object has no owner.';
  }
  return state.owners !== undefined ? 'Its owners are being read.' : undefined;
}

/** `ReplicaSet web-7d` */
export const ownerName = ({ kind, name }: OwnerReference): string => safeText(`${kind} ${name}`);

/** The result for an owner, in words that follow its name. Empty if it is stored. */
export function fateText({ uid, apiVersion, kind }: OwnerReference, fate: OwnerFate): string {
  switch (fate.kind) {
    case 'stored':
      return '';
    case 'unread':
      return 'is stored, but its uid cannot be read, so it may be another object';
    case 'gone':
      return `(uid ${safeText(uid)}) is no longer stored`;
    case 'replaced':
      return `(uid ${safeText(uid)}) is no longer stored; another object with uid ${safeText(fate.uid)} has its name`;
    case 'unplaced':
      return `was not found: no CustomResourceDefinition defines kind ${safeText(kind)} of ${safeText(apiVersion)}`;
  }
}

const createWarning = (text: string): readonly Intent[] => [{ type: 'notify', tone: 'warning', text }];

/** Goes to an owner, or says why that is not possible. */
function followOwner(reference: OwnerReference, fate: OwnerFate): readonly Intent[] {
  const said = fateText(reference, fate);
  const notice = said === '' ? [] : createWarning(`Owner ${ownerName(reference)} ${said}.`);
  const isThere = fate.kind === 'stored' || fate.kind === 'unread';
  return isThere ? [{ type: 'reveal-key', key: fate.key }, ...notice] : notice;
}

function requestOwners(state: ValueState): ValueStep {
  const { key, moment } = state;
  const { references } = shownOwners(state);
  const text = key === undefined ? '' : Buffer.from(toBytes(key)).toString();
  const object = registryKey(text, storedValue(state));
  if (key === undefined || explainNoOwner(state) !== undefined || object === undefined) {
    return step(state);
  }
  const place = { root: object.root, namespace: object.namespace };
  return step({ ...state, owners: { references, fates: undefined, selected: 0 } }, [
    { type: 'find-owners', key, place, references, revision: moment },
  ]);
}

/** Goes to a single owner at once. With several, the user chooses one. */
function showFoundOwners(state: ValueState, search: OwnerSearch, fates: readonly OwnerFate[]): ValueStep {
  const [reference, ...more] = search.references;
  const [fate] = fates;
  if (reference === undefined || fate === undefined) {
    return step({ ...state, owners: undefined });
  }
  if (more.length > 0) {
    return step({ ...state, owners: { ...search, fates } });
  }
  return step({ ...state, owners: undefined }, [], followOwner(reference, fate));
}

function followChosenOwner(state: ValueState, { references, fates, selected }: OwnerSearch): ValueStep {
  const [reference, fate] = [references[selected], fates?.[selected]];
  if (reference === undefined || fate === undefined) {
    return step(state);
  }
  return step({ ...state, owners: undefined }, [], followOwner(reference, fate));
}

export function reduceOwners(state: ValueState, event: OwnerEvent): ValueStep {
  const { owners } = state;
  if (event.type === 'owners-wanted') {
    return requestOwners(state);
  }
  if (owners === undefined) {
    return step(state);
  }
  switch (event.type) {
    case 'owners-found':
      return event.key === state.key ? showFoundOwners(state, owners, event.fates) : step(state);
    case 'owners-failed':
      return step(
        { ...state, owners: undefined },
        [],
        createWarning(`The owners could not be read: ${safeText(event.reason)}`),
      );
    case 'owner-moved': {
      const selected = clampIndex(owners.selected + event.by, owners.references.length);
      return step({ ...state, owners: { ...owners, selected } });
    }
    case 'owner-chosen':
      return followChosenOwner(state, owners);
    case 'owners-left':
      return step({ ...state, owners: undefined }, [{ type: 'stop-owners' }]);
  }
}
