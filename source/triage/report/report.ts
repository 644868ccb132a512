import { arch, cpus, release, totalmem, type } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { isPlainName } from '../../base/text/plain-name.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { measureKinds } from '../../keyspace/largest-kinds.js';
import { sumOfRows, type UsageSum } from '../../keyspace/search/describe-usage.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { findObjectsRoot } from '../../kubernetes/objects/find-root.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../evidence/cluster/responding-members.js';
import { findLocal, findMemberOnHost } from '../evidence/host/own-member.js';
import { focusOnFailure } from '../evidence/host/shared-host.js';
import type { LogEvidence } from '../evidence/logs/evidence.js';
import { omitKeyNames } from '../evidence/split-brain/sides.js';
import { omitWrittenKeys } from '../evidence/writes/evidence.js';
import { buildEtcdJudgement } from '../judge.js';
import { type Finding, ignoreWarnings } from '../result/finding.js';
import type { Verdicts } from '../result/outcome.js';
import { isProblem, sortWorstFirst } from '../result/severity.js';
import { listSeenChanges, type Notice, readAuditNotices, readEventNotices } from './notices.js';

/**
 * The support report of `triage --report`: what another person needs to help with a cluster. It holds no values and no
 * secrets, because they are left out or masked during collection.
 */
export interface Report {
  readonly atMs: number;
  readonly evidence: ClusterEvidence;
  readonly findings: readonly Finding[];
  /** Without them, the worst finding is the verdict. */
  readonly verdicts?: Verdicts;
  /** The texts of these findings name objects, so the report has only their codes. */
  readonly kubernetesProblems: readonly Pick<Finding, 'code' | 'severity'>[];
  readonly commandFlags: CommandFlags;
  readonly connection: {
    /** How the cluster was found: `flags`, `kubeadm`. */
    readonly source: string;
    readonly endpoints: readonly string[];
  };
  readonly host: HostFacts;
  /** Undefined when the keys could not be counted in a few seconds. */
  readonly sizes: Sizes | undefined;
  /** Oldest first. */
  readonly notices: readonly Notice[];
}

/** The host on which etcdscope runs. */
export interface HostFacts {
  readonly system: string;
  readonly processors: number;
  readonly memoryBytes: number;
  /** The etcd that this host's files describe. Undefined when there is none, or its settings are not known. */
  readonly etcd:
    | {
        /** The name of the member of this cluster that it is. Undefined when the files do not show that. */
        readonly member: string | undefined;
        /** By the names of flags, with secrets masked. */
        readonly settings: ReadonlyMap<string, string>;
      }
    | undefined;
}

/** Current keys and their sizes. The history and the free pages of the database come on top. */
export interface Sizes extends UsageSum {
  readonly by: 'kind' | 'prefix';
  /** The largest first. */
  readonly groups: readonly SizeOfGroup[];
}

export interface SizeOfGroup {
  /** A prefix has only a number, because it may name a customer. */
  readonly name: string;
  readonly keys: number;
  readonly bytes: number;
}

/** The probe of the cluster that a report describes. */
export type ReportSubject = Pick<
  Report,
  'evidence' | 'findings' | 'verdicts' | 'commandFlags' | 'connection'
> & { readonly kubernetesFindings: readonly Finding[] | undefined };

export interface ReportPorts {
  readonly client: EtcdClient;
  /** Bounded reads of keys and values. */
  readonly reads: ListingPorts;
  readonly registryRoot: string | undefined;
  readonly auditPath: string;
  readonly signal: AbortSignal;
  /** Wall time in milliseconds. */
  nowMs(): number;
}

/** Collects what triage has not read yet. What cannot be read is missing, because the cluster may be down. */
export async function collectReport(subject: ReportSubject, ports: ReportPorts): Promise<Report> {
  const { evidence } = subject;
  const isResponding = findRespondingMembers(evidence).length > 0;
  const [sizes, events, actions] = await Promise.all([
    isResponding ? readSizes(ports) : undefined,
    isResponding ? readEvents(ports) : [],
    readAuditNotices(ports.auditPath, evidence.clusterId, ports.nowMs()),
  ]);
  ports.signal.throwIfAborted();
  return {
    ...subject,
    findings: omitNames(subject),
    kubernetesProblems: (subject.kubernetesFindings ?? [])
      .filter(({ severity }) => isProblem(severity))
      .map(({ code, severity }) => ({ code, severity })),
    atMs: ports.nowMs(),
    host: describeHost(evidence),
    sizes,
    notices: [...listSeenChanges(evidence), ...actions, ...events].toSorted(
      (one, other) => one.atMs - other.atMs,
    ),
  };
}

/** Judges the cluster again without the names of keys, and replaces the findings of each rule that has used them. */
function omitNames({ evidence, findings }: ReportSubject): readonly Finding[] {
  const { recentWrites, installations } = evidence;
  const findAll = (of: ClusterEvidence) => buildEtcdJudgement(of, []).findings;
  const named = findAll(evidence);
  const nameless = findAll({
    ...omitKeyNames(evidence),
    ...(recentWrites?.known && {
      recentWrites: { ...recentWrites, value: omitWrittenKeys(recentWrites.value) },
    }),
    installations: installations?.map(({ log, ...local }) => ({
      ...local,
      log: log?.known ? { ...log, value: omitPrefixes(log.value) } : log,
    })),
  });
  const naming = named.filter((finding) => !nameless.some((each) => isDeepStrictEqual(each, finding)));
  const namesKeys = ({ rule }: Finding): boolean => naming.some((each) => each.rule === rule);
  const ignored = findings.filter((finding) => finding.ignored).map(({ code }) => code);
  const rank = ({ code }: Finding): number => findings.findIndex((each) => each.code === code);
  const all = [
    ...findings.filter((finding) => !namesKeys(finding)),
    ...ignoreWarnings(nameless.filter(namesKeys), ignored),
  ];
  return sortWorstFirst(all.toSorted((one, other) => rank(one) - rank(other)));
}

const omitPrefixes = ({ slowRequests, refusals = [], ...log }: LogEvidence): LogEvidence => ({
  ...log,
  refusals: refusals.map((refusal) => ({ ...refusal, users: undefined })),
  slowRequests: slowRequests && {
    ...slowRequests,
    groups: slowRequests.groups.map((group) => ({ ...group, request: group.request.replace(/ .*/su, '') })),
  },
});

function describeHost(evidence: ClusterEvidence): HostFacts {
  const view = focusOnFailure(evidence);
  const settings = findLocal(view)?.etcd?.settings;
  return {
    system: `${type()} ${release()} ${arch()}`,
    processors: cpus().length,
    memoryBytes: totalmem(),
    etcd: settings && { member: findMemberOnHost(view)?.name || undefined, settings },
  };
}

const groupsMax = 40;
const hiddenName = '(name not shown: it may hold a secret)';

async function readSizes({ reads, registryRoot, signal }: ReportPorts): Promise<Sizes | undefined> {
  const measured = await measureKinds({ reads, registryRoots: likelyRoots(registryRoot), signal });
  if (measured === undefined) {
    return undefined;
  }
  const by = measured.by === 'kind' ? 'kind' : 'prefix';
  const groups = measured.rows
    .toSorted((one, other) => (other.estimate?.bytes ?? 0) - (one.estimate?.bytes ?? 0))
    .map(({ group, estimate }, index) => ({
      name:
        by === 'prefix' && group.name !== ''
          ? `(prefix ${index + 1})`
          : describeGroup(Buffer.from(group.name, 'latin1').toString()),
      keys: group.keys,
      bytes: estimate?.bytes ?? 0,
    }));
  return { by, ...sumOfRows(measured.rows), groups: groups.slice(0, groupsMax) };
}

function describeGroup(name: string): string {
  if (name === '') {
    return '(others)';
  }
  return isPlainName(name) ? safeText(name) : hiddenName;
}

async function readEvents(ports: ReportPorts): Promise<readonly Notice[]> {
  const { client, registryRoot, signal } = ports;
  try {
    const root = await findObjectsRoot(client, likelyRoots(registryRoot), signal);
    return root === undefined ? [] : await readEventNotices(client, root, signal, ports.nowMs());
  } catch {
    return [];
  }
}
