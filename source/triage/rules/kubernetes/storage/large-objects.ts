import { toBytes } from '../../../../base/bytes/byte-string.js';
import { byteSize, dayMs, formatCount } from '../../../../base/text/quantities.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import type { LargeObject } from '../../../../keyspace/storage/kind-storage.js';
import { onExamined } from '../../../../messages/typed-command.js';
import { findClusterTime } from '../../../evidence/kubernetes/cluster-time.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../../evidence/kubernetes/names.js';
import { listLiveKinds } from '../../../evidence/kubernetes/storage.js';
import { defineRule, reportOk, type Verdict } from '../../rule.js';

export const largeObjectsRule = defineRule(
  'large-objects',
  'objects',
  ['object-near-size-limit'],
  judgeLargeObjects,
);

const mebibyte = 1_048_576;

/** etcd's default of `--max-request-bytes`. */
const requestLimit = 1.5 * mebibyte;

/** The API server refuses more than 1 MiB of data in these kinds. */
const dataKinds: readonly string[] = ['configmaps', 'secrets'];

const findWarningBytes = (resource: string): number =>
  dataKinds.includes(resource) ? 0.9 * mebibyte : 0.75 * requestLimit;

const describeLargeObject = ({ key, bytes, writer }: LargeObject): string =>
  `${keyText(toBytes(key))} (${byteSize(bytes)}${writer === '' ? '' : `, written by ${safeText(writer)}`})`;

/** An object that was not written for this long is not growing. */
const settledMs = 7 * dayMs;

/** Warns of objects that may soon be too large to be written. */
function judgeLargeObjects(evidence: KubernetesEvidence): readonly Verdict<'object-near-size-limit'>[] {
  const objects = listLiveKinds(evidence.storage)
    .flatMap(({ resource, largest }) => largest.map((object) => ({ ...object, resource })))
    .toSorted((one, other) => other.bytes - one.bytes);
  const near = objects.filter(({ resource, bytes }) => bytes >= findWarningBytes(resource));
  const { judgedAtMs } = findClusterTime(evidence);
  const changing = near.filter(
    ({ isImmutable, writtenAtMs = judgedAtMs }) => !isImmutable && judgedAtMs - writtenAtMs < settledMs,
  );
  const large = changing.length > 0 ? changing : near;
  const [first, second] = large;
  if (first === undefined) {
    return objects
      .slice(0, 1)
      .map(({ bytes }) => reportOk(`the largest object that was read is ${byteSize(bytes)}`));
  }
  const subject =
    second === undefined
      ? `${keyText(toBytes(first.key))} is`
      : `${formatCount(large.length, 'object')} or more are`;
  return [
    {
      code: 'object-near-size-limit',
      severity: changing.length > 0 ? 'warning' : 'ok',
      title: `${subject} near the request limit`,
      why: `an object that grows beyond the limit cannot be updated: etcd refuses requests above ${byteSize(requestLimit)} by default, and the API server refuses more than ${byteSize(mebibyte)} of data in a ConfigMap or Secret. Each update also stores a full copy of the object`,
      evidence: formatNames(large.map(describeLargeObject)),
      next: `${changing.length > 0 ? '' : 'if it has to grow, '}change the program that writes the object so that it splits the data, or keeps it outside etcd. List the largest objects`,
      commands: [onExamined('kube', 'storage')],
    },
  ];
}
