import type { ByteString } from '../../base/bytes/byte-string.js';
import { maskText } from '../../base/credentials/mask-text.js';
import { mayNameCredential } from '../../base/credentials/names.js';
import { safeText } from '../../base/text/safe-text.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { type Change, diffObjects, pathText } from '../../kubernetes/codec/diff.js';
import { compactJson } from '../../kubernetes/codec/print-json.js';
import { isSecretValue } from '../../kubernetes/codec/secret-value.js';
import { isMap, type KubeTree } from '../../kubernetes/codec/tree.js';
import { findOwner, findWriter } from '../../kubernetes/codec/writer.js';

/** A field that alternates between two values. */
export interface FlippedField {
  /** Empty when the whole value alternates. */
  readonly path: string;
  readonly sides: readonly [FlipSide, FlipSide];
}

export interface FlipSide {
  /** Undefined for a value that may be secret, or is long. */
  readonly value: string | undefined;
  readonly writer: string | undefined;
}

/** Fewer changes can be a rollout and its rollback. */
export const flipsMin = 6;
const textMax = 100;

/** Nobody asked for these values, and the output of triage goes into tickets. So only plain words and numbers are shown. */
const plainValue = /^"?(?!.*[\w+/=]{20})[\w .:/-]{0,60}"?$/u;

interface Step extends Change {
  readonly old: KubeTree;
  readonly now: KubeTree;
}

function decodeTree(value: Uint8Array): KubeTree | undefined {
  const described = describeValue(value);
  return 'tree' in described ? described.tree : described.kind === 'text' ? described.text : undefined;
}

const printValue = (value: KubeTree | undefined): string =>
  value === undefined ? 'absent' : compactJson(value);

/** @param values consecutive values of the key, the oldest first */
export function findFlippedField(key: ByteString, values: readonly Uint8Array[]): FlippedField | undefined {
  const trees = values.map(decodeTree);
  const steps = trees.flatMap((now, index): readonly Step[] => {
    const old = trees[index - 1];
    return old === undefined || now === undefined
      ? []
      : diffObjects(old, now).changes.map((change) => ({ ...change, old, now }));
  });
  for (const [path, changes] of Map.groupBy(steps, (step) => pathText(step.path))) {
    if (changes.length < flipsMin || path.startsWith('metadata.managedFields')) {
      continue;
    }
    const [one, other, third] = Map.groupBy(changes, ({ after }) => printValue(after));
    if (one !== undefined && other !== undefined && third === undefined) {
      const isSecret =
        mayNameCredential(`${key} ${path}`) || values.some((value) => isSecretValue(key, value));
      const describeSide = ([value, writes]: typeof one): FlipSide => ({
        value: isSecret || !plainValue.test(value) || maskText(value) !== value ? undefined : safeText(value),
        writer: findSideWriter(writes),
      });
      return { path: safeText(path.slice(0, textMax)), sides: [describeSide(one), describeSide(other)] };
    }
  }
  return undefined;
}

/** The times in managedFields are whole seconds, so in a fast fight only the owner of the field shows the writer. */
function findSideWriter(writes: readonly Step[]): string | undefined {
  const writer = writes
    .map(({ old, now, path }) =>
      isMap(old) && isMap(now) ? (findWriter(old, now) ?? findOwner(now, path)) : undefined,
    )
    .findLast((name) => name !== undefined);
  return writer && safeText(writer.slice(0, textMax));
}
