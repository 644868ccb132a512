/** Judges what a rescue has said and made against the truth. */

import type { Fixture } from './fixtures.js';
import type { Change, Contents, KeyValue } from './real-etcd.js';
import type { Traces } from './traces.js';

/** The claims of `etcdscope rescue` about its result. */
export interface Claim {
  /** False if it has found no damage. It calls no key proven then. */
  readonly hasSalvage: boolean;
  /** True if it knows of no missing entry. */
  readonly isComplete: boolean;
  readonly isExact: boolean;
  /** By key in base64. Any other key of a salvage is called proven. */
  readonly states: ReadonlyMap<string, string>;
  readonly doubts: readonly string[];
}

export interface Verdict {
  readonly failures: readonly string[];
  /** True if the result differs from the truth where it claims no proof, and no file could have shown that. */
  readonly isTraceless: boolean;
}

type Keys = ReadonlyMap<string, KeyValue>;

const byKey = (kvs: readonly KeyValue[]): Keys => new Map(kvs.map((kv) => [kv.key, kv]));
const show = (key: string): string => JSON.stringify(Buffer.from(key, 'base64').toString('latin1'));

const hasSameValue = (one: KeyValue, other: KeyValue | undefined): boolean =>
  other !== undefined && one.value === other.value && one.lease === other.lease;

const isProven = ({ hasSalvage, states }: Claim, key: string): boolean => hasSalvage && !states.has(key);

/** Returns true if the rescue has said that the key is stale, lost or guessed. */
const isDoubted = ({ states }: Claim, key: string): boolean =>
  (states.get(key) ?? 'unverified') !== 'unverified';

/** Counts the true keys that the result has with their true values, and those of them that it calls proven. */
export function countReturned(truth: Contents, result: Contents, claim: Claim) {
  const keys = byKey(result.kvs);
  const returned = truth.kvs.filter((kv) => hasSameValue(kv, keys.get(kv.key)));
  return { returned: returned.length, proven: returned.filter(({ key }) => isProven(claim, key)).length };
}

/** A proof must hold, whatever the damage was. The rest may differ only by a loss that has left no trace. */
export function judge(fixture: Fixture, traces: Traces, claim: Claim, result: Contents): Verdict {
  const { truth, history } = fixture;
  const always = [
    ...checkProven(truth, claim, result),
    ...(traces.hasSoundBase && !claim.isComplete
      ? ['a sound base and the WAL exist, but the result is not complete']
      : []),
    ...checkNamed(history, traces, claim, result),
  ];
  const compare = (keys: Keys, changed: ReadonlySet<number>) => compareKeys(keys, changed, claim, result);
  const state = compareState(fixture, traces, claim, result);
  const strict = [...compare(byKey(truth.kvs), new Set()), ...state.hash, ...state.accounts];
  const unexplained = [
    ...compare(byKey(truth.kvs), traces.changedRevisions),
    ...(traces.changedRevisions.size > 0 ? [] : state.hash),
    ...(traces.hasChangedAccount ? [] : state.accounts),
  ];
  const isExplained =
    unexplained.length === 0 ||
    holdsAtSomeRevision(
      history,
      traces.rolledBackTo ?? Number.POSITIVE_INFINITY,
      (keys) => compare(keys, traces.changedRevisions).length === 0,
    );
  return {
    failures: [...always, ...(isExplained ? [] : unexplained)],
    isTraceless: isExplained && strict.length > 0,
  };
}

function checkProven(truth: Contents, claim: Claim, result: Contents): readonly string[] {
  const real = byKey(truth.kvs);
  const keys = byKey(result.kvs);
  return [
    ...result.kvs
      .filter((kv) => isProven(claim, kv.key) && !hasSameValue(kv, real.get(kv.key)))
      .map(
        (kv) =>
          `${show(kv.key)} (revision ${kv.mod_revision}) is called proven, but ${describeTruth(real.get(kv.key))}`,
      ),
    ...(claim.isExact ? [...new Set([...real.keys(), ...keys.keys()])] : [])
      .filter(
        (key) => !isProven(claim, key) || JSON.stringify(keys.get(key)) !== JSON.stringify(real.get(key)),
      )
      .map((key) => `the result is called exact, but ${show(key)} is not`),
  ];
}

const describeTruth = (real: KeyValue | undefined): string =>
  real === undefined ? 'does not exist' : `differs from its write at revision ${real.mod_revision}`;

/** Tests the keys of each revision from `first` on. */
function holdsAtSomeRevision(
  history: readonly Change[],
  first: number,
  test: (keys: Keys) => boolean,
): boolean {
  const keys = new Map<string, KeyValue>();
  return history.some(({ type, kv }, at) => {
    if (type === 'DELETE') {
      keys.delete(kv.key);
    } else {
      keys.set(kv.key, kv);
    }
    return (
      Number(kv.mod_revision) >= first && history[at + 1]?.kv.mod_revision !== kv.mod_revision && test(keys)
    );
  });
}

/** @param changed revisions whose records may differ */
function compareKeys(
  truth: Keys,
  changed: ReadonlySet<number>,
  claim: Claim,
  result: Contents,
): readonly string[] {
  const isChanged = (kv: KeyValue | undefined) => changed.has(Number(kv?.mod_revision));
  const keys = byKey(result.kvs);
  const wrong = result.kvs.filter((kv) => {
    const real = truth.get(kv.key);
    const isRight =
      hasSameValue(kv, real) && (!claim.isComplete || JSON.stringify(kv) === JSON.stringify(real));
    return !isRight && !isDoubted(claim, kv.key) && !isChanged(kv) && !isChanged(real);
  });
  const unnamed = [...truth.values()].filter(
    (kv) => !keys.has(kv.key) && !isDoubted(claim, kv.key) && !isChanged(kv),
  );
  return [
    ...wrong.map(
      ({ key, mod_revision }) =>
        `${show(key)} (revision ${mod_revision}) ${describeTruth(truth.get(key))}, without a word`,
    ),
    ...(claim.isComplete || claim.doubts.length === 0
      ? unnamed.map(
          ({ key, mod_revision }) => `${show(key)} (revision ${mod_revision}) is missing without a word`,
        )
      : []),
  ];
}

function compareState({ truth }: Fixture, traces: Traces, claim: Claim, result: Contents) {
  const compare = (name: 'hash' | 'accounts' | 'leases') =>
    claim.isComplete && result[name] !== truth[name]
      ? [`no loss is reported, but the result has the ${name} ${result[name]}, and not ${truth[name]}`]
      : [];
  // Elsewhere the rescue may raise the revision, which changes the hash.
  return {
    hash: traces.hasSoundBase ? compare('hash') : [],
    accounts: [...compare('accounts'), ...compare('leases')],
  };
}

/** A possibly stale key had its value once. Lost and guessed keys stay out. */
function checkNamed(
  history: readonly Change[],
  traces: Traces,
  claim: Claim,
  result: Contents,
): readonly string[] {
  return result.kvs.flatMap(({ key, value, mod_revision }) => {
    const state = claim.states.get(key);
    if (state === undefined || state === 'unverified') {
      return [];
    }
    if (state !== 'stale') {
      return [`${show(key)} is called ${state}, but is in the result`];
    }
    const isPossible =
      traces.changedRevisions.has(Number(mod_revision)) ||
      history.some(
        ({ kv }) =>
          kv.key === key && (kv.value === value || traces.changedRevisions.has(Number(kv.mod_revision))),
      );
    return isPossible ? [] : [`${show(key)} is called possibly stale, but never had this value`];
  });
}
