import { isKubernetesProtobuf, readEnvelope } from './envelope.js';
import { isMasterLeaseKey, type RegistryKey, registryKey } from './registry-key.js';
import { listFields, type Range } from './wire.js';

/** The parts of a key's change that noise rules read. */
export interface KeyChange {
  readonly key: string;
  readonly type: 'created' | 'updated' | 'deleted';
  /** Undefined when the value is not known. */
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
}

/** A rule for frequent changes that say little. The operator can switch each rule on and off. */
export interface NoiseRule {
  readonly id: string;
  /** The changes that it hides, in words. */
  readonly name: string;
  readonly why: string;
  readonly byDefault: boolean;
  readonly isNoise: NoiseTest;
}

/** `object` is the parsed key, which is parsed once for all rules. */
type NoiseTest = (change: KeyChange, object: RegistryKey | undefined) => boolean;

const matchResources =
  (...resources: readonly string[]): NoiseTest =>
  (_, object) =>
    object !== undefined && resources.includes(object.resource);

function matchUpdates(...resources: readonly string[]): NoiseTest {
  const isOfResources = matchResources(...resources);
  return (change, object) => change.type === 'updated' && isOfResources(change, object);
}

const isNodeUpdate = matchUpdates('nodes');
const isEndpointsUpdate = matchUpdates('endpoints', 'endpointslices');

export const noiseRules: readonly NoiseRule[] = [
  {
    id: 'leases',
    name: 'leases',
    why: 'each node renews its lease every 10 s, each controller every 2 s',
    byDefault: true,
    isNoise: matchResources('leases', 'leasecandidates'),
  },
  {
    id: 'masterleases',
    name: 'API servers',
    why: 'each API server writes its address every 10 s',
    byDefault: true,
    isNoise: ({ key }) => isMasterLeaseKey(key),
  },
  {
    id: 'events',
    name: 'events',
    why: 'they report other changes, and expire by themselves',
    byDefault: true,
    isNoise: matchResources('events', 'events.events.k8s.io'),
  },
  {
    id: 'compaction',
    name: 'compaction',
    why: 'API servers agree on a compaction here, every 5 minutes',
    byDefault: true,
    isNoise: ({ key }) => /(?:^|\/)compact_rev_key$/.test(key),
  },
  {
    id: 'node-status',
    name: 'node status',
    why: 'kubelets report at least every 5 minutes, mostly without changes',
    byDefault: true,
    isNoise: (change, object) => isNodeUpdate(change, object) && isStatusOnly(change.before, change.after),
  },
  {
    id: 'trigger-time',
    name: 'trigger times',
    why: 'endpoints are rewritten only to record the time of a pod’s change',
    byDefault: true,
    isNoise: (change, object) => isEndpointsUpdate(change, object) && isTriggerTimeOnly(change),
  },
  {
    id: 'endpoints',
    name: 'endpoints',
    why: 'on a busy cluster each pod that becomes ready changes those of its services',
    byDefault: false,
    isNoise: isEndpointsUpdate,
  },
];

/** Each key that a rule matches has one of these words. Other keys are not parsed, which is slow in a flood. */
const noiseWords = /lease|events|minions|nodes|endpoint|compact_rev_key/;

/** Returns the first of `rules` that hides a change. Undefined when the change is to be shown. */
export function findNoiseRule(
  change: KeyChange,
  rules: readonly NoiseRule[],
  parseKey: typeof registryKey = registryKey,
): NoiseRule | undefined {
  if (!noiseWords.test(change.key)) {
    return undefined;
  }
  const object = parseKey(change.key, change.after ?? change.before);
  return rules.find(({ isNoise }) => isNoise(change, object));
}

/** The numbers of resourceVersion and managedFields in ObjectMeta. They change with every write. */
const alwaysChanging: ReadonlySet<number> = new Set([6, 17]);

const annotations = 12;
const triggerTime = Buffer.from('endpoints.kubernetes.io/last-change-trigger-time');

interface Exclusions {
  /** Fields of the object to leave out. */
  readonly fields: readonly number[];
  readonly isExcludedAnnotation: (annotation: Buffer) => boolean;
}

/**
 * Returns the bytes of an object, without the fields that change with every write and the fields that the
 * caller leaves out.
 */
function listComparedParts(
  value: Uint8Array,
  { fields: excluded, isExcludedAnnotation }: Exclusions,
): readonly Uint8Array[] | undefined {
  if (!isKubernetesProtobuf(value)) {
    return undefined;
  }
  const envelope = readEnvelope(value);
  const fields = typeof envelope === 'string' ? undefined : listFields(value, envelope.raw);
  const bytesOf = ({ start, end }: Range): Buffer =>
    Buffer.from(value.buffer, value.byteOffset + start, end - start);
  return fields?.flatMap((field) => {
    if (excluded.includes(field.number)) {
      return [];
    }
    if (field.number !== 1) {
      return [bytesOf(field)];
    }
    const meta = listFields(value, field) ?? [];
    return meta
      .filter(({ number }) => !alwaysChanging.has(number))
      .filter((each) => each.number !== annotations || !isExcludedAnnotation(bytesOf(each)))
      .map(bytesOf);
  });
}

/**
 * Compares bytes, which is cheap enough for every change. Returns false when the values cannot be compared.
 */
function isSameApartFrom(
  { before, after }: Pick<KeyChange, 'before' | 'after'>,
  exclusions: Exclusions,
): boolean {
  if (before === undefined || after === undefined) {
    return false;
  }
  const [old, now] = [listComparedParts(before, exclusions), listComparedParts(after, exclusions)];
  if (old === undefined || now === undefined || old.length !== now.length) {
    return false;
  }
  return old.every((part, index) => Buffer.compare(part, now[index] ?? new Uint8Array()) === 0);
}

/** True when two states of an object differ in their status (field 3) alone. */
export function isStatusOnly(before: Uint8Array | undefined, after: Uint8Array | undefined): boolean {
  return isSameApartFrom({ before, after }, { fields: [3], isExcludedAnnotation: () => false });
}

/** True when two states of Endpoints differ only in the time of the change that they reflect. */
function isTriggerTimeOnly(change: KeyChange): boolean {
  return isSameApartFrom(change, {
    fields: [],
    isExcludedAnnotation: (bytes) => bytes.includes(triggerTime),
  });
}
