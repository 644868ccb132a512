/** Checks the state of this host. Each check reads the files again, because the steps change them. */

import { explainOtherUser, isActive, listOthersOnData } from '../../../actions/plans/data-users.js';
import { checkFiles } from '../../../actions/repair/file-conditions.js';
import { onMember } from '../../../actions/repair/local-members.js';
import type { Condition } from '../../../actions/repair/remedy.js';
import { isDatabaseLocked } from '../../../actions/rescue/data-in-use.js';
import { findConfiguredMember } from '../../../actions/rescue/local-member.js';
import { safeText } from '../../../base/text/safe-text.js';
import { EtcdError, isAccessRefusal, isQuorumRefusal } from '../../../etcd/client/errors.js';
import { findMember } from '../../../etcd/connect/discovery/discover.js';
import { type HostFiles, openHost } from '../../../host/host-files.js';
import { HostReader } from '../../../host/host-reader.js';
import { readIds } from '../../../host/member-data/stored-ids.js';
import { findUnit } from '../../../triage/evidence/kubernetes/host-state.js';
import { readWithQuorum } from '../../../triage/probe.js';
import {
  probeReadiness,
  readApiAccess,
  readKubernetesHost,
  tryKubeconfigs,
} from '../../../triage/probe-kubernetes.js';
import { type ConnectionRequest, findCluster, openClient } from '../../shared/connection.js';
import { acceptsConnections } from '../../shared/reachability.js';

/** A program that is starting accepts connections before it responds. */
const probeTimeoutMs = 2_500;

/** Rejects if the state cannot be read. */
export async function checkCondition(condition: Condition, request: ConnectionRequest): Promise<boolean> {
  const host = openHost(request.io.env);
  switch (condition.kind) {
    case 'file-exists':
    case 'file-missing':
    case 'data-replaced':
      return checkFiles(condition, host);
    case 'etcd-runs':
      return (await readActivity(host)) === 'running';
    case 'etcd-stopped':
      return (await onMember(condition.member, () => readActivity(host))) === 'stopped';
    case 'member-responds':
    case 'member-serves':
      return askMember(condition.kind === 'member-serves', host, request);
    case 'admin-accepted':
      return isAdminAccepted(host, request);
    case 'api-server-ready':
      return isApiServerReady(host, request.io.signal);
  }
}

/** `pending`: a container has no etcd on its data at this moment, but is not stopped. */
async function readActivity(host: HostFiles): Promise<'running' | 'pending' | 'stopped'> {
  const etcd = await findMember(host);
  const member = await findConfiguredMember(host, etcd, undefined);
  // A container's published port may belong to the runtime's proxy, or to another program by now.
  const [url] = etcd?.container === undefined ? (etcd?.clientUrls ?? []) : [];
  // A member whose files were deleted holds no lock on a file that exists.
  const isRunning =
    (etcd?.container?.state === 'running' && etcd.container.dataInLayer !== undefined) ||
    (url !== undefined && (await acceptsConnections(url))) ||
    (member !== undefined && (await isDatabaseLocked(member.directories)));
  if (isRunning) {
    return 'running';
  }
  return etcd !== undefined && isActive(etcd) ? 'pending' : 'stopped';
}

async function askMember(
  needsQuorum: boolean,
  host: HostFiles,
  request: ConnectionRequest,
): Promise<boolean> {
  const etcd = await findMember(host);
  if (etcd?.container !== undefined && etcd.container.state !== 'running') {
    return false;
  }
  const own = etcd?.clientUrls ?? [];
  const { options } = await findCluster(request);
  const endpoint = options.endpoints.find((url) => own.includes(url)) ?? own[0];
  if (endpoint === undefined || !(await acceptsConnections(endpoint))) {
    return false;
  }
  const client = await openClient({
    ...options,
    endpoints: [endpoint],
    otherMembers: undefined,
    readKnownMembers: undefined,
    commandTimeoutMs: probeTimeoutMs,
  });
  const { now: nowMs, signal } = request.io;
  try {
    await (needsQuorum
      ? readWithQuorum({ client, nowMs, signal })
      : client.maintenance.status({ endpoint, signal }));
    return true;
  } catch (error) {
    // etcd checks a password, and the user of a read, only after a quorum has responded.
    return error instanceof EtcdError && (isAccessRefusal(error) || (!needsQuorum && isQuorumRefusal(error)));
  } finally {
    client.close();
  }
}

/**
 * Also true if there is nothing to wait for: the kubelet has no usable manifest, systemd does not start the unit, or
 * readiness cannot be checked.
 */
async function isApiServerReady(host: HostFiles, signal: AbortSignal): Promise<boolean> {
  const own = await readKubernetesHost(host);
  const pod = own?.evidence.staticPods.find(({ program }) => program === 'kube-apiserver');
  const { state = 'stopped' } = findUnit(own?.evidence, 'kube-apiserver') ?? {};
  if (own === undefined || (pod?.state.kind !== 'there' && state === 'stopped')) {
    return true;
  }
  const access = await readApiAccess(new HostReader(host), own.evidence, own.apiServer);
  return (
    typeof access === 'string' ||
    ['ready', 'unchecked'].includes((await probeReadiness(access, true, signal, probeTimeoutMs)).kind)
  );
}

/** Also true for a kubeconfig that cannot be tried, such as one with a proxy. */
async function isAdminAccepted(host: HostFiles, { io }: ConnectionRequest): Promise<boolean> {
  const own = await readKubernetesHost(host);
  const ports = { timeoutMs: probeTimeoutMs, environment: {}, nowMs: io.now(), signal: io.signal };
  const admin = own && (await tryKubeconfigs(own, ports)).find(({ user }) => user === 'admin');
  return admin === undefined || ['works', 'forbidden', 'not-tried'].includes(admin.outcome);
}

export async function findStartObstacle(host: HostFiles): Promise<string | undefined> {
  const etcd = await findMember(host);
  if (etcd?.forceNewClusterIn !== undefined) {
    return 'force-new-cluster is set: remove it first';
  }
  const user = etcd?.container && explainOtherUser(etcd, await listOthersOnData(host, etcd));
  if (user !== undefined) {
    return user;
  }
  return etcd !== undefined && (await readIds(host, etcd)) !== undefined
    ? undefined
    : `${safeText(etcd?.dataDirectory ?? 'its data directory')} has no readable WAL, so etcd could bootstrap an empty cluster`;
}
