import { toBytes } from '../../../../base/bytes/byte-string.js';
import { byteSize, formatCount } from '../../../../base/text/quantities.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import type { LargeObject } from '../../../../keyspace/storage/kind-storage.js';
import { reportOk, type Verdict } from '../../../finding.js';
import { etcdscopeCommand } from '../../../typed-command.js';
import type { KubernetesEvidence } from '../../evidence.js';
import { formatNames } from '../../finding.js';
import { listLiveKinds } from './live-kinds.js';

const mebibyte = 1_048_576;

/** etcd's default of `--max-request-bytes`. */
const requestLimit = 1.5 * mebibyte;

/** The API server refuses more than 1 MiB of data in these kinds. */
const dataKinds: readonly string[] = ['configmaps', 'secrets'];

const findWarningBytes = (resource: string): number =>
  dataKinds.includes(resource) ? 0.9 * mebibyte : 0.75 * requestLimit;

const describeLargeObject = ({ key, bytes, writer }: LargeObject): string =>
  `${keyText(toBytes(key))} (${byteSize(bytes)}${writer === '' ? '' : `, written by ${safeText(writer)}`})`;

/** Warns of objects that will soon be too large to be written. */
export function judgeLargeObjects({ storage }: KubernetesEvidence): readonly Verdict[] {
  const objects = listLiveKinds(storage)
    .flatMap(({ resource, largest }) => largest.map((object) => ({ ...object, resource })))
    .toSorted((one, other) => other.bytes - one.bytes);
  const large = objects.filter(({ resource, bytes }) => bytes >= findWarningBytes(resource));
  const [first, second] = large;
  if (first === undefined) {
    return objects.slice(0, 1).map(({ bytes }) => reportOk(`the largest object read has ${byteSize(bytes)}`));
  }
  const subject =
    second === undefined
      ? `${keyText(toBytes(first.key))} is`
      : `${formatCount(large.length, 'object')} or more are`;
  return [
    {
      severity: 'warning',
      subject: 'cluster',
      title: `${subject} near the request limit`,
      why: `an object that grows beyond it cannot be updated: etcd refuses more than ${byteSize(requestLimit)} by default, and the API server more than ${byteSize(mebibyte)} of data in a ConfigMap or Secret. Each update stores a whole copy`,
      evidence: formatNames(large.map(describeLargeObject)),
      next: 'make its writer split the object, or keep the data outside of etcd; see the largest objects',
      commands: [etcdscopeCommand('kube', 'storage')],
    },
  ];
}
