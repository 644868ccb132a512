/** Chooses among the processes and containers of a host whose files describe no member. */

import { safeText } from '../../../../base/text/safe-text.js';
import { collectFailedReads } from '../../../../host/failed-reads.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { renderForCaller } from '../../../../messages/caller.js';
import { onThisHost, withoutCluster } from '../../../../messages/typed-command.js';
import { selectMember } from '../../../distributions/printed-steps.js';
import { supervisorOf } from '../../../distributions/registry.js';
import { ConnectionError } from '../../connection-error.js';
import type { Candidate } from '../candidate.js';
import { type Discovery, type DiscoveryInputs, formatFlags } from '../discover.js';
import { type ChosenInstance, chooseCluster, connectTo } from './connect-cluster.js';
import {
  findCandidate,
  hasDefaultAddress,
  type Instance,
  isMemberInstance,
  type MemberInstance,
} from './instance.js';
import { isNode } from './kubernetes-node.js';
import { findData, type LocalCluster, omitLeftovers, putFirst, surveyInstances } from './local-clusters.js';

export interface InstanceSearch {
  /** Lists all clusters, for the case that none gives a connection. */
  describe(): Promise<readonly string[]>;
  /** True if the operator has to choose. */
  readonly hasSeveral: boolean;
  readonly chosen?: ChosenInstance;
}

export interface SearchOptions {
  /** True if 127.0.0.1:2379 is used anyway, so that only the cluster at that address counts. */
  readonly isConnected: boolean;
  /** True to take the first member of a cluster even if it is down. */
  readonly keepsMember?: boolean | undefined;
  readonly openHost: () => HostFiles;
}

const listedMax = 10;

export const isAtDefaultAddress = (instance: Instance): boolean =>
  instance.isRunning && hasDefaultAddress(findCandidate(instance));

/** Lists the instances of each cluster that could be meant without flags. */
export async function listChoices(host: HostFiles): Promise<readonly (readonly Instance[])[]> {
  const { clusters, singles } = await surveyInstances(host);
  const groups = clusters.map(({ members }) => members);
  const related = singles.filter(({ isUnrelated }) => !isUnrelated);
  return [...groups, ...omitLeftovers(related, [...related, ...groups.flat()]).map((each) => [each])];
}

/** @param ofFiles the search of this host's files, which gave no connection */
export async function searchInstances(
  inputs: DiscoveryInputs,
  ofFiles: Discovery,
  { isConnected, keepsMember, openHost }: SearchOptions,
): Promise<InstanceSearch> {
  const { value: survey, failed } = await collectFailedReads(() => surveyInstances(inputs.host));
  const choices = await listChoices(inputs.host);
  // A failed read may hide a second cluster.
  const canChoose = choices.length > 0 && failed.length === 0 && !(await isNode(inputs.host));
  // A process that still runs must not hide that the files of its service are broken.
  const hasFiles = ofFiles.attempts.some(({ isThere, isUnconfigured }) => isThere && !isUnconfigured);
  const [instances = [], ...others] = (canChoose && !hasFiles ? choices : []).filter(
    (each) => !isConnected || each.some(isAtDefaultAddress),
  );
  const search = {
    describe: () => describeAll(survey.clusters, survey.singles, inputs),
    hasSeveral: others.length > 0,
  };
  const members = instances.filter(isMemberInstance);
  const preferred = isConnected ? members.find(isAtDefaultAddress) : members.find(canRespond);
  const own = (keepsMember ? undefined : preferred) ?? members[0];
  if (
    own === undefined ||
    search.hasSeveral ||
    (members.length === 1 && own.isRunning && !hasEndpoint(own))
  ) {
    return search;
  }
  const cluster = survey.clusters.find((each) => each.members.includes(own));
  const ordered = putFirst(cluster ?? { members: [own], resolveOwn: survey.resolveOwn }, own);
  return { ...search, chosen: await chooseCluster(ordered, inputs, openHost) };
}

const hasEndpoint = ({ candidate }: MemberInstance): boolean => candidate.endpoints.length > 0;

const canRespond = (member: MemberInstance): boolean =>
  member.isRunning && hasEndpoint(member) && member.candidate.etcd.container?.state !== 'paused';

async function describeAll(
  clusters: readonly LocalCluster[],
  singles: readonly Instance[],
  inputs: DiscoveryInputs,
): Promise<readonly string[]> {
  const all = [
    ...clusters.map((cluster) => () => describeGroup(cluster, inputs)),
    ...singles
      .toSorted((one, other) => Number(one.isUnrelated === true) - Number(other.isUnrelated === true))
      .map((instance) => () => describeInstance(instance, inputs)),
  ];
  const lines = await Promise.all(all.slice(0, listedMax).map((describe) => describe()));
  const rest = all.length > listedMax ? [`and ${all.length - listedMax} more.`] : [];
  const problems =
    all.length === 0 ? ['this user sees no process or container of etcd.'] : [...lines.flat(), ...rest];
  return problems.map((line) => safeText(line));
}

/** The port of a stopped member may be another cluster's by now, so only a running member gives the command. */
async function describeGroup({ members }: LocalCluster, inputs: DiscoveryInputs): Promise<readonly string[]> {
  const names = members.map(({ label }) => label).join(', ');
  const running = members.filter(({ isRunning }) => isRunning).length;
  const head = `the cluster of ${names} (${running} of ${members.length} running)`;
  const own = members.find(canRespond);
  if (own === undefined) {
    const { etcd } = members[0].candidate;
    const { commands, isRepairable } = supervisorOf(etcd);
    const data = etcd.dataDirectory === undefined ? '' : `; its data: ${etcd.dataDirectory}`;
    const repairs = members
      .filter((each) => isRepairable && findData(each) !== undefined)
      .map(({ candidate }) => renderForCaller(onThisHost('repair', ...selectMember(candidate.etcd))));
    return [
      `${head}; the log of the first: ${renderForCaller(commands.log)}${data}`,
      ...repairs.map((command) => `  ${command}`),
    ];
  }
  return [`${head}:`, ...(await describeConnection(own.candidate, inputs))];
}

async function describeConnection(candidate: Candidate, inputs: DiscoveryInputs): Promise<readonly string[]> {
  const { found, attempts } = await connectTo(candidate, inputs);
  const next = found
    ? [`${renderForCaller(withoutCluster())} ${formatFlags(found.settings, found.endpoints)}`]
    : attempts.flatMap(({ problems }) => problems);
  return next.map((line) => `  ${line}`);
}

async function describeInstance(instance: Instance, inputs: DiscoveryInputs): Promise<readonly string[]> {
  const { label, candidate, isRunning } = instance;
  if (candidate instanceof ConnectionError) {
    return [`${label} is not used: ${candidate.message.replace(/\.?$/u, '.')}`];
  }
  const data = findData(instance) === undefined ? '' : `, with its data in ${findData(instance)}`;
  const state = isRunning
    ? `runs${data}:`
    : `is stopped${data}; its log: ${renderForCaller(supervisorOf(candidate.etcd).commands.log)}`;
  if (!isRunning && candidate.endpoints.length === 0) {
    return [`${label} ${state}`];
  }
  return [`${label} ${state}`, ...(await describeConnection(candidate, inputs))];
}
