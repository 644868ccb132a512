import { isBeingDeleted } from '../../kubernetes/codec/deletion.js';
import type { KubeObject } from '../../kubernetes/codec/describe.js';
import { type Change, diffObjects, pathText } from '../../kubernetes/codec/diff.js';
import { isSecret, isSecretPlace } from '../../kubernetes/codec/mask.js';
import {
  isList,
  isMap,
  type KubeMap,
  type KubeTree,
  listAt,
  textAt,
  textsAt,
  valueAt,
} from '../../kubernetes/codec/tree.js';
import { findWriter } from '../../kubernetes/codec/writer.js';
import { type Facet, facetsOf, type Rating } from '../../kubernetes/objects/facets.js';
import { summariseText } from './summarise-text.js';

/** A change of a Kubernetes object in words. */
export interface ObjectSummary {
  /** Phrases such as `status Pending→Running` or `node none→n2`, to be joined by ` · `. */
  readonly words: readonly string[];
  /** Undefined if the objects do not show it. */
  readonly writer: string | undefined;
}

interface PhraseRating {
  /** Says whether the phrase is trouble, the end of trouble, or only bookkeeping. */
  readonly rating: Rating | 'routine';
  /** The label of its facet, or the type of its condition. */
  readonly field: string | undefined;
}

export type PhraseRatings = Map<string, PhraseRating>;

function ratePhrase(
  phrase: string,
  rating: Rating | 'routine' | undefined,
  ratings: PhraseRatings,
  field?: string,
): string {
  if (rating !== undefined) {
    ratings.set(phrase, { rating, field });
  }
  return phrase;
}

/** Equal trees can come from different bytes: `1.0` and `1`, another order of names, another encoding. */
export const sameFields = 'same fields, different bytes';

/** Limits that keep a summary on one line. */
const wordsMax = 5;
const restMax = 3;
const valueMax = 40;
const sentenceMax = 120;
const nothing = 'none';

/** The time of the oldest change that an Endpoints or EndpointSlice object reflects. */
const triggerTime = 'metadata.annotations[endpoints.kubernetes.io/last-change-trigger-time]';

/** Fields that change all the time and mean nothing by themselves. */
const uneventful: readonly RegExp[] = [
  /^metadata\.(?:managedFields|resourceVersion|generation|selfLink)\b/,
  /^metadata\.annotations\[deployment\.kubernetes\.io\/(?:desired-replicas|max-replicas|revision-history)\]$/,
  /^status\.(?:observedGeneration|fullyLabeledReplicas)$/,
  /^(?:lastTimestamp|series\.lastObservedTime)$/,
  /\.(?:lastHeartbeatTime|lastProbeTime|lastUpdateTime|lastTransitionTime|observedGeneration)$/,
  /^spec\.renewTime$/,
];

const isUneventful = (place: string): boolean =>
  place === triggerTime || uneventful.some((pattern) => pattern.test(place));

function cutToLine(text: string, max = valueMax): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  return line.length > max ? `${line.slice(0, max - 1)}…` : line;
}

/** Prints a value on one line, without cutting it. */
function valueText(value: KubeTree | undefined): string {
  if (value === undefined || value === null) {
    return '';
  }
  if (isMap(value)) {
    return value.size === 0 ? '{}' : '{…}';
  }
  if (!isList(value)) {
    return String(value);
  }
  const isPlain = value.every((item) => !isMap(item) && !isList(item));
  return isPlain ? `[${value.map((item) => String(item)).join(' ')}]` : `[${value.length}]`;
}

const shortValue = (value: KubeTree | undefined): string => cutToLine(valueText(value)) || nothing;

/** Shortens the name of an image at its beginning, because the version is at its end. */
function shortImage(image: string): string {
  if (image.length <= valueMax) {
    return image;
  }
  return cutToLine(`…${image.slice(image.lastIndexOf('/'))}`);
}

/** Compares images one by one when their number is the same. Otherwise it lists the added and the removed images. */
function describeImages(label: string, old: string, now: string): readonly string[] {
  const [was, is] = [old, now].map((images) => images.split(' ').filter((image) => image !== ''));
  if (was === undefined || is === undefined) {
    return [];
  }
  if (was.length === is.length) {
    return is.flatMap((image, index) => {
      const before = was[index] ?? '';
      return before === image ? [] : [`${label} ${summariseText(before, image)}`];
    });
  }
  return [
    ...is.filter((image) => !was.includes(image)).map((image) => `+${label} ${shortImage(image)}`),
    ...was.filter((image) => !is.includes(image)).map((image) => `−${label} ${shortImage(image)}`),
  ];
}

function describeFacets(
  facets: readonly Facet[],
  before: KubeMap,
  after: KubeMap,
  ratings: PhraseRatings,
): readonly string[] {
  return facets.flatMap(({ label, of, isImages, isSentence, essenceOf, rate }) => {
    const [old, now] = [of(before), of(after)];
    if (old === now || (essenceOf !== undefined && essenceOf(before) === essenceOf(after))) {
      return [];
    }
    if (isSentence === true) {
      return [`${label} ${cutToLine(now, sentenceMax) || nothing}`];
    }
    return isImages === true
      ? describeImages(label, old, now)
      : [ratePhrase(`${label} ${summariseText(old, now)}`, rate?.(after, before), ratings, label)];
  });
}

/** Returns a text such as `data.mode on→off` or `+labels.app web`. It never has the values of a Secret. */
function describeChange({ path, before, after }: Change, isHidden: boolean): string {
  const place = pathText(path).replace(/^metadata\.(labels|annotations)\b/, '$1');
  const showsValues = !isHidden || !isSecretPlace(pathText(path));
  if (before === undefined) {
    return showsValues ? `+${place} ${shortValue(after)}` : `+${place}`;
  }
  if (after === undefined) {
    return `−${place}`;
  }
  return showsValues ? `${place} ${summariseText(valueText(before), valueText(after))}` : `${place} changed`;
}

function isCovered(place: string, facets: readonly Facet[]): boolean {
  const plain = place.replaceAll(/\[[^\]]*\]/g, '');
  return facets.some(({ covers }) =>
    covers.some(
      (path) =>
        place === path || plain === path || plain.startsWith(`${path}.`) || plain.startsWith(`${path}[`),
    ),
  );
}

/**
 * The first label or annotation creates the map, and deleting the last removes it. This names the entries
 * instead of the map.
 */
function splitMap(change: Change): readonly Change[] {
  const { path, before, after } = change;
  const whole = before ?? after;
  const isWhole = before === undefined || after === undefined;
  if (
    !isWhole ||
    !isMap(whole) ||
    whole.size === 0 ||
    !/(?:^|\.)metadata\.(?:labels|annotations)$/.test(pathText(path))
  ) {
    return [change];
  }
  return [...whole].map(([name, value]) => ({
    path: [...path, { kind: 'member', name }],
    before: before === undefined ? undefined : value,
    after: after === undefined ? undefined : value,
  }));
}

function limitWords(words: readonly string[], count = words.length): readonly string[] {
  return count > restMax ? [...words.slice(0, restMax), `+${count - restMax} more`] : words;
}

/** Describes changes that no facet covers. Changes of the status count only when there are no other words. */
function describeOtherChanges(
  changes: readonly Change[],
  facets: readonly Facet[],
  hasWords: boolean,
  isHidden: boolean,
): readonly string[] {
  const shown = changes.filter(({ path }) => {
    const place = pathText(path);
    const isQuiet = isUneventful(place) || lifecyclePaths.test(place) || isCovered(place, facets);
    return !isQuiet && !(hasWords && place.startsWith('status'));
  });
  const words = shown.slice(0, restMax).map((change) => describeChange(change, isHidden));
  return limitWords(words, shown.length);
}

function describeUpdate(before: KubeObject, after: KubeObject, ratings: PhraseRatings): readonly string[] {
  const facets = facetsOf(after.objectKind);
  const changes = diffObjects(before.tree, after.tree).changes.flatMap(splitMap);
  if (changes.length === 0) {
    return [ratePhrase(sameFields, 'routine', ratings)];
  }
  const main = [
    ...describeLifecycle(before.tree, after.tree).map((word) => cutToLine(word, sentenceMax)),
    ...describeFacets(facets, before.tree, after.tree, ratings),
  ];
  const words =
    main.length > 0 || isSecret(after)
      ? main
      : limitWords(describeConditions(before.tree, after.tree, ratings)).map((word) =>
          cutToLine(word, sentenceMax),
        );
  const rest = describeOtherChanges(changes, facets, words.length > 0, isSecret(after));
  const all = [...words, ...rest];
  return all.length === 0
    ? [ratePhrase(describeQuietChange(changes), 'routine', ratings)]
    : all.slice(0, wordsMax);
}

/** Names a change that only touched uneventful fields. */
function describeQuietChange(changes: readonly Change[]): string {
  const places = changes.map(({ path }) => pathText(path));
  if (places.some((place) => place === 'spec.renewTime')) {
    return 'renewed';
  }
  const observed = changes.find((_, index) => places[index]?.endsWith('observedGeneration'));
  if (observed !== undefined) {
    return `observedGeneration ${summariseText(valueText(observed.before), valueText(observed.after))}`;
  }
  const hasTimes = places.some((place) => place.startsWith('status') || place === triggerTime);
  return hasTimes ? 'times only' : 'bookkeeping only';
}

const imagesText = (images: string): string => images.split(' ').map(shortImage).join(' ');

function describeCreation({ objectKind, tree }: KubeObject, ratings: PhraseRatings): readonly string[] {
  return facetsOf(objectKind)
    .flatMap(({ label, of, isImages, isSentence, rate }) => {
      const value = isImages === true ? imagesText(of(tree)) : cutToLine(of(tree), isSentence && sentenceMax);
      return value === '' ? [] : [ratePhrase(`${label} ${value}`, rate?.(tree, undefined), ratings)];
    })
    .slice(0, wordsMax);
}

/** Describes a change of JSON that is no Kubernetes object; empty for equal trees. `isHidden` omits the values. */
export function summariseJson(before: KubeTree, after: KubeTree, isHidden: boolean): readonly string[] {
  const { changes } = diffObjects(before, after);
  const words = changes.slice(0, restMax).map((change) => describeChange(change, isHidden));
  return limitWords(words, changes.length);
}

/**
 * Describes in one line what happened to an object. `before` is undefined when the object was created, or
 * when its earlier state is not known. For a deleted object, `after` is its last state. The caller
 * handles a write of identical bytes.
 * @param ratings receives the ratings of the phrases
 */
export function summariseObject(
  before: KubeObject | undefined,
  after: KubeObject,
  ratings: PhraseRatings = new Map(),
): ObjectSummary {
  const isSameKind = before?.objectKind === after.objectKind;
  return {
    words:
      before === undefined || !isSameKind
        ? describeCreation(after, ratings)
        : describeUpdate(before, after, ratings),
    writer: findWriter(before?.tree, after.tree),
  };
}

/** The paths that `describeLifecycle` describes completely. */
const lifecyclePaths = /^metadata\.(?:deletionTimestamp|deletionGracePeriodSeconds|finalizers)$/;

const readGracePeriod = (object: KubeMap): number =>
  Number(valueAt(object, 'metadata', 'deletionGracePeriodSeconds')) || 0;

const readFinalizers = (object: KubeMap): readonly string[] => textsAt(object, 'metadata', 'finalizers');

function describeStartOfDeletion(object: KubeMap): readonly string[] {
  const [seconds, finalizers] = [readGracePeriod(object), readFinalizers(object)];
  return [
    'being deleted',
    ...(seconds === 0 ? [] : [`grace period ${seconds} s`]),
    ...(finalizers.length === 0 ? [] : [`waits for ${finalizers.join(', ')}`]),
  ];
}

function describeLifecycle(before: KubeMap, after: KubeMap): readonly string[] {
  if (isBeingDeleted(after) !== isBeingDeleted(before)) {
    return isBeingDeleted(after) ? describeStartOfDeletion(after) : ['no longer being deleted'];
  }
  const [oldPeriod, period] = [readGracePeriod(before), readGracePeriod(after)];
  const [old, now] = [new Set(readFinalizers(before)), new Set(readFinalizers(after))];
  return [
    ...(oldPeriod === period ? [] : [`grace period ${oldPeriod}→${period} s`]),
    ...[...now].filter((name) => !old.has(name)).map((name) => `+finalizer ${name}`),
    ...[...old].filter((name) => !now.has(name)).map((name) => `−finalizer ${name}`),
  ];
}

const readConditions = (object: KubeMap): ReadonlyMap<string, KubeTree> =>
  new Map(listAt(object, 'status', 'conditions').map((each) => [textAt(each, 'type'), each]));

/** The status that means trouble, by the type of a condition. */
const failingStatuses: ReadonlyMap<string, string> = new Map([
  ['Available', 'False'],
  ['Progressing', 'False'],
  ['PodScheduled', 'False'],
  ['ReplicaFailure', 'True'],
  ['DisruptionTarget', 'True'],
]);

const rateCondition = (type: string, status: string): Rating | undefined =>
  failingStatuses.get(type) === status ? 'warning' : undefined;

/** Returns phrases such as `Available True→False (MinimumReplicasUnavailable)`. */
function describeConditions(before: KubeMap, after: KubeMap, ratings: PhraseRatings): readonly string[] {
  const old = readConditions(before);
  return [...readConditions(after)].flatMap(([type, condition]) => {
    const [oldStatus, status] = [textAt(old.get(type), 'status'), textAt(condition, 'status')];
    const [oldReason, reason] = [textAt(old.get(type), 'reason'), textAt(condition, 'reason')];
    if (oldStatus !== status) {
      const phrase = `${type} ${oldStatus || nothing}→${status || nothing}${reason && ` (${reason})`}`;
      return [ratePhrase(phrase, rateCondition(type, status), ratings, type)];
    }
    return oldReason === reason ? [] : [`${type} ${oldReason || nothing}→${reason || nothing}`];
  });
}
