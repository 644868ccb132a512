import { toBytes } from '../../../../base/bytes/byte-string.js';
import { sumOf } from '../../../../base/collections.js';
import { byteSize, dayMs, formatCount, formatNumber, percent } from '../../../../base/text/quantities.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import { defaultQuotaBytes } from '../../../../etcd/distributions/installation.js';
import {
  countChecked,
  isReadWhole,
  type KindStorage,
  type LargeObject,
  sumCounts,
} from '../../../../keyspace/storage/kind-storage.js';
import { message } from '../../../../messages/message.js';
import { onExamined } from '../../../../messages/typed-command.js';
import { findRespondingMembers } from '../../../evidence/cluster/responding-members.js';
import { measureQuotaUse } from '../../../evidence/cluster/storage.js';
import { findClusterTime } from '../../../evidence/kubernetes/cluster-time.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../../evidence/kubernetes/names.js';
import { formatResource, listLiveKinds } from '../../../evidence/kubernetes/storage.js';
import { buildTitle } from '../../../evidence/title.js';
import { type Codes, defineRule, reportOk, type Verdict } from '../../rule.js';
import { isHostApiServerWaitingForLists } from '../host/api-server-fault.js';
import { promoteWhenListsFail } from './failing-lists.js';

const codes = {
  'event-flood': {
    severities: ['remark', 'warning', 'critical'],
    when: 'Events [dominate the database](#floods).',
    threshold: 'The limits of `object-flood` apply, except that 5,000 events are enough for a warning.',
  },
  'object-flood': {
    severities: ['remark', 'warning', 'critical'],
    when: 'One kind of object [dominates the database](#floods). Pods, nodes and CRDs have higher limits.',
    threshold:
      'Remark: the kind has 2,000 objects and two thirds of all objects, or it has 16 MB and two thirds of all bytes.<br>Warning: it also has 50,000 objects, or takes 10 % of the quota.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const floodsRule = defineRule({
  id: 'floods',
  link: 'api-server',
  subject: 'objects',
  section: 'objects',
  traits: ['blames-no-file'],
  codes,
  judge: promoteWhenListsFail(judgeFloods, 'none'),
});

/** A kind stands out when it has this share of all objects or bytes, and more than a small cluster has. */
const floodShare = 2 / 3;
const floodCount = 2_000;
const floodBytes = 16_000_000;

/** These are the largest kinds of healthy clusters. They stand out only above a quarter of etcd's default quota. */
const usuallyLargest: readonly string[] = ['pods', 'nodes', 'customresourcedefinitions.apiextensions.k8s.io'];
const quarterOfQuota = defaultQuotaBytes / 4;

/** A kind that stands out is a flood from this share of the quota. */
const quotaShares = { usual: 0.25, other: 0.1 } as const;
/** Long lists harm the API server with any quota. Events expire after an hour, so their number is a present rate. */
const harmfulCounts = { events: 5_000, other: 50_000 } as const;
/** A smaller kind does not keep an API server from becoming ready. */
const slowList = { count: 10_000, bytes: 100_000_000 } as const;

const estimateBytes = ({ bytes, read, count }: KindStorage): number =>
  read === 0 ? 0 : (bytes * count) / read;

/** Warns of a storm of events, and of any other kind that fills the database. */
function judgeFloods(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const { survey } = evidence.storage;
  if (survey === undefined) {
    return [];
  }
  const allCount = sumCounts(survey.kinds);
  const allBytes = sumOf(survey.kinds, estimateBytes);
  const about = survey.kinds.every(isReadWhole) ? '' : 'about ';
  const verdicts = survey.kinds.flatMap((kind) => {
    const bytes = estimateBytes(kind);
    const isUsual = usuallyLargest.includes(kind.resource);
    const hasMany = !isUsual && kind.count >= Math.max(floodCount, floodShare * allCount);
    const hasMuch = bytes >= Math.max(isUsual ? quarterOfQuota : floodBytes, floodShare * allBytes);
    const shares = `${percent(kind.count / allCount)} of all objects and ${about}${percent(bytes / allBytes)} of their bytes`;
    return hasMany || hasMuch ? [reportKind(evidence, kind, shares)] : [];
  });
  const isSampled = survey.kinds.every(({ read, count }) => read > 0 || count === 0);
  return verdicts.length > 0 || !isSampled ? verdicts : [reportOk('no kind floods the database')];
}

/** The smallest quota of a member, or etcd's default if none is known, as for a file. */
function findQuotaBytes({ etcd }: KubernetesEvidence): number {
  const quotas = (etcd ? findRespondingMembers(etcd) : []).flatMap(
    (each) => measureQuotaUse(each)?.bytes ?? [],
  );
  return quotas.length === 0 ? defaultQuotaBytes : Math.min(...quotas);
}

function isFlood(evidence: KubernetesEvidence, kind: KindStorage): boolean {
  const { resource, count } = kind;
  const [bytes, isUsual] = [estimateBytes(kind), usuallyLargest.includes(resource)];
  return (
    bytes >= quotaShares[isUsual ? 'usual' : 'other'] * findQuotaBytes(evidence) ||
    (!isUsual && count >= harmfulCounts[resource === 'events' ? 'events' : 'other']) ||
    ((count >= slowList.count || bytes >= slowList.bytes) && isHostApiServerWaitingForLists(evidence))
  );
}

function reportKind(evidence: KubernetesEvidence, kind: KindStorage, shares: string): Verdict<Code> {
  const size = `${isReadWhole(kind) ? '' : 'about '}${byteSize(estimateBytes(kind))}`;
  const amount = `${formatNumber(kind.count)} objects, ${size}`;
  const isEvents = kind.resource === 'events';
  const facts = {
    code: isEvents ? 'event-flood' : 'object-flood',
    evidence: [shares, describeWriters(kind)],
  } as const;
  if (!isFlood(evidence, kind)) {
    const quotaBytes = findQuotaBytes(evidence);
    return {
      ...reportOk(`${formatResource(kind)} are the largest kind: ${amount}`),
      ...facts,
      why: `they take only ${percent(estimateBytes(kind) / quotaBytes)} of a quota of ${byteSize(quotaBytes)}`,
    };
  }
  return {
    ...facts,
    severity: 'warning',
    ...buildTitle(isEvents ? 'a storm of events' : `${formatResource(kind)} flood the database`, amount),
    why: 'etcd refuses all writes when its database reaches the quota, and long lists slow down the API server',
    next: isEvents
      ? 'fix the problem that the events report, or stop their source. Events expire automatically, after an hour by default. Check which namespaces have them'
      : [
          'stop the writer or shorten its retention',
          message`delete unneeded objects with kubectl, or with ${onExamined('del', '--prefix', 'PREFIX')} if kubectl fails. Check which namespaces have the objects`,
        ],
    commands: [onExamined('du', '--by', 'namespace', '--kind', kind.resource)],
  };
}

/** A kind is read in the order of its keys, so a part of it says nothing about the shares of its writers. */
function describeWriters(kind: KindStorage): string {
  const { writers, sampledNamespaces = [] } = kind;
  const checked = countChecked(kind);
  const isWhole = isReadWhole(kind) && checked === kind.read;
  const sampled = sumCounts(writers);
  const named = writers
    .filter(({ name }) => name !== '')
    .map(({ name, reason, count }) => {
      const details = [safeText(reason), isWhole ? percent(count / sampled) : ''].filter(
        (each) => each !== '',
      );
      return details.length === 0 ? safeText(name) : `${safeText(name)} (${details.join(', ')})`;
    });
  if (named.length === 0) {
    return 'their writer is not known';
  }
  if (isWhole) {
    return `written by ${formatNames(named)}, in a sample of ${formatNumber(sampled)}`;
  }
  const namespaces = sampledNamespaces.map((name) => safeText(name));
  const place =
    namespaces.length === 0
      ? ''
      : `, in ${namespaces.length === 1 ? 'namespace' : 'namespaces'} ${formatNames(namespaces)},`;
  return `only ${formatNumber(checked)} were read, and the rest can have other writers and sizes. A sample of those read${place} was written by ${formatNames(named)}`;
}

export const largeObjectsRule = defineRule({
  id: 'large-objects',
  subject: 'objects',
  section: 'objects',
  codes: {
    'object-near-size-limit': {
      severities: ['remark', 'warning'],
      when: 'An object may soon be too large to be written. It is a remark if the object is immutable, or has not changed recently.',
      threshold:
        "The object has reached 75 % of 1.5 MiB, etcd's default request limit. For a ConfigMap or a Secret, the limit is 90 % of 1 MiB. A change is recent for 7 days.",
    },
  },
  judge: judgeLargeObjects,
});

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
