import type { KeyCounts } from '../../actions/recovery/different-data.js';
import { describeRecovery } from '../../actions/recovery/guide.js';
import { type RenderedGuide, recoveryLines, renderGuide } from '../../actions/recovery/render-guide.js';
import { describeUploadedBackup } from '../../actions/rescue/uploaded-backup.js';
import { allKeys } from '../../base/bytes/byte-string.js';
import type { Json } from '../../base/text/json-output.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { refuseSqlStore } from '../../etcd/client/capabilities.js';
import { captureResult, responseTimeoutMs } from '../../etcd/client/capture-result.js';
import { probePort } from '../../etcd/client/peer-port.js';
import { ConnectionError } from '../../etcd/connect/connection-error.js';
import { ofCluster } from '../../etcd/connect/flags.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import { compareMembers } from '../../etcd/identity/compare-members.js';
import { openHost } from '../../host/host-files.js';
import { buildProbeFailure } from '../../host/probe-result.js';
import { findDataGroups } from '../../triage/evidence/cluster/data-groups.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isInState } from '../../triage/evidence/cluster/member-state.js';
import { findRespondingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { findSilentEndpoints } from '../../triage/evidence/cluster/silent-endpoints.js';
import { findDownMember } from '../../triage/evidence/host/down-member.js';
import { findHostEtcd, findLocal } from '../../triage/evidence/host/own-member.js';
import { describeDirectory } from '../../triage/evidence/start/start-doubt.js';
import { LocalEvidence } from '../../triage/probe-backups.js';
import { readKubernetesHost } from '../../triage/probe-kubernetes.js';
import type { RepairAdvice } from '../../triage/result/repair-advice.js';
import type { Command, Invocation } from '../shared/command.js';
import { adoptUser } from '../shared/command-flags.js';
import { type ConnectionRequest, withClient } from '../shared/connection.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { checkData, dataFlag } from './check-data.js';
import { type Examination, examineCluster } from './examine.js';
import { askRepair } from './print-diagnosis.js';
import { trySalvage } from './try-salvage.js';

export const recoverCommand: Command = {
  name: 'recover',
  summary: 'compare the members, and print the commands to recover',
  description:
    'Use it when the quorum is lost, when members have different data, or when the cluster has lost its data. It reports what each member has, and changes nothing.',
  operands: '',
  flags: [
    dataFlag,
    { name: 'yes', type: 'boolean', description: 'with --data: do not ask for confirmation' },
    formatFlag,
  ],
  examples: {
    'etcdscope recover':
      'show which member has the newest data, and how to recover the cluster from that member',
  },
  run: async (invocation) => {
    const guide = await chooseGuide(invocation);
    // Some probes run after the examination.
    invocation.io.signal.throwIfAborted();
    await createPrinter(invocation).print({
      json: () => guideJson(guide),
      text: () => linesText(recoveryLines(guide)),
    });
    return 0;
  },
};

/** Endpoints or a context may name only dead members, or another cluster. This host's files are then asked, too. */
async function chooseGuide(invocation: Invocation): Promise<RenderedGuide> {
  const { guide, evidence, commandFlags } = await buildGuide(invocation);
  const { host, members } = evidence;
  const local = findLocal(evidence);
  const isListed = findHostEtcd(evidence) !== undefined;
  if (
    local?.etcd === undefined ||
    host?.isSource ||
    local.etcd.isChosenByEndpoint ||
    (isListed && evidence.membership.known)
  ) {
    return guide;
  }
  const own = await buildGuide(ignoreGivenCluster(invocation)).catch((error: unknown) =>
    error instanceof ConnectionError ? undefined : Promise.reject(error),
  );
  if (own === undefined) {
    return addNote(
      guide,
      "The cluster of this host's own member was not probed, because its files give no connection.",
    );
  }
  const ownUrls = own.evidence.members.flatMap(({ clientUrls }) => clientUrls);
  const overlap = compareMembers(evidence, own.evidence);
  const isOwn =
    isListed ||
    (overlap.sharesPeerUrl && !overlap.hasDefaultUrl) ||
    members.some(({ clientUrls }) => sharesUrl(clientUrls, ownUrls));
  if (isOwn) {
    return findRespondingMembers(evidence).length > findRespondingMembers(own.evidence).length
      ? guide
      : renderGuide(own.outline, adoptUser(own.commandFlags, commandFlags));
  }
  const isTyped = invocation.flags.has('endpoints') || invocation.flags.has('context');
  const relation =
    findSilentEndpoints(evidence) === undefined
      ? 'is not in that cluster'
      : 'is configured with other endpoints';
  return isTyped
    ? addNote(guide, `This host's own member ${relation}. In its cluster, ${own.guide.title}.`)
    : addNote(
        own.guide,
        `This is the cluster of this host's member. ETCDCTL_ENDPOINTS or the current context names other endpoints, where ${guide.title}. Unset that before you continue.`,
      );
}

const addNote = (guide: RenderedGuide, note: string): RenderedGuide => ({
  ...guide,
  first: [note, ...guide.first],
});

/** Leaves out the credentials, too, because they may belong to another cluster. */
function ignoreGivenCluster(invocation: Invocation): ConnectionRequest {
  const { flags, io } = invocation;
  const names = [...ofCluster, 'password', 'password-file', 'tls-server-name', 'discovery-srv', 'context'];
  return {
    ...invocation,
    ignoresCurrentContext: true,
    flags: new Map([...flags].filter(([name]) => !names.includes(name))),
    io: {
      ...io,
      env: Object.fromEntries(Object.entries(io.env).filter(([name]) => !name.startsWith('ETCDCTL_'))),
    },
  };
}

function buildGuide(invocation: ConnectionRequest) {
  return withClient(invocation, async (client, target) => {
    const { io, flags } = invocation;
    const { commandFlags } = target;
    const examined = await examineCluster({
      client,
      target,
      invocation,
      ignored: [],
      depth: 'none',
      isBrief: true,
    });
    const evidence = examined.observations.etcd;
    refuseSqlStore(evidence.sqlStore, 'recover');
    const dataCheck = flags.has('data') ? await checkData(client, evidence, flags.has('yes'), io) : undefined;
    const local = new LocalEvidence({ environment: io.env, endpoints: client.endpoints });
    const backupsToRestore = evidence.backupsToRestore ?? (await local.listBackupsToRestore(evidence));
    const salvageTrial = await trySalvage({ ...evidence, backupsToRestore }, io);
    const compared = {
      ...(await addPeerPorts(evidence, responseTimeoutMs(client))),
      dataCheck,
      backupsToRestore,
      salvageTrial,
    };
    const keyCounts = await countDifferingKeys(client, compared, io.signal);
    const advice =
      (await askAboutEdit(evidence, { client, target, invocation })) ?? (await askRepair(examined, io));
    const guide = describeRecovery(compared, advice, keyCounts);
    const etcd = findHostEtcd(evidence);
    const uploaded =
      etcd === undefined || guide.quorum === 'held'
        ? []
        : await describeUploadedBackup(
            { etcd, peerUrls: etcd.peerUrls },
            { environment: io.env, nowMs: io.now },
          );
    const earlier = (guide.quorum === 'held' ? await local.listDataBeforeAcceptance(evidence) : [])
      .filter(({ path }) => !evidence.seenBefore?.olderData.some((each) => each.path === path))
      .map(
        (data) =>
          `Data from before a cluster was accepted here is in ${describeDirectory(data, evidence.probedAtMs)}.`,
      );
    const outline = { ...guide, first: [...guide.first, ...uploaded, ...earlier] };
    return { evidence, commandFlags, outline, guide: renderGuide(outline, commandFlags) };
  });
}

/** Only an examination of Kubernetes finds a changed manifest. It takes time, so a static pod must have failed. */
async function askAboutEdit(
  evidence: ClusterEvidence,
  examination: Pick<Examination, 'client' | 'target' | 'invocation'>,
): Promise<RepairAdvice | undefined> {
  const { io } = examination.invocation;
  const own = evidence.host?.isSource ? await readKubernetesHost(openHost(io.env)) : undefined;
  const isMisconfigured = findDownMember(evidence)?.causes.some(
    ({ concerns }) => concerns === 'configuration',
  );
  const hasFailed = own?.evidence.staticPods.some(
    ({ program, state, lastLogLine }) =>
      state.kind !== 'missing' &&
      (state.kind !== 'there' ||
        (program === 'etcd' ? isMisconfigured : evidence.quorumRead.known && lastLogLine !== undefined)),
  );
  if (!hasFailed) {
    return undefined;
  }
  const examined = await examineCluster({
    ...examination,
    ignored: [],
    depth: 'brief',
    objectsTimeoutMs: examination.client.commandTimeoutMs,
    listGaps: () => [],
  });
  return examined.headline?.change?.correction && askRepair(examined, io);
}

/** Counts only if the members differ. A member that refuses the read has no count. */
async function countDifferingKeys(
  { kv }: EtcdClient,
  evidence: ClusterEvidence,
  signal: AbortSignal,
): Promise<KeyCounts> {
  const request = { ...allKeys, countOnly: true, serializable: true };
  const members = findDataGroups(evidence).length === 0 ? [] : findRespondingMembers(evidence);
  const counts = new Map<bigint, number>();
  for (const { member, status } of members) {
    const read = await captureResult(kv.range(request, { endpoint: member.endpoint ?? '', signal }));
    if (read.known) {
      counts.set(status.memberId, read.value.count);
    }
  }
  return counts;
}

/**
 * A member whose client URL does not lead to its host cannot be probed, as on k0s. It is down if its peer port accepts no
 * connection.
 */
async function addPeerPorts(evidence: ClusterEvidence, timeoutMs: number): Promise<ClusterEvidence> {
  const members = evidence.members.map(async (member) => {
    const { peerUrls } = member;
    const isUnasked = isInState(member, 'not-asked');
    if (evidence.quorumRead.known || !isUnasked || peerUrls.length === 0) {
      return member;
    }
    const states = await Promise.all(peerUrls.map((url) => probePort(url, timeoutMs)));
    const closed = buildProbeFailure('unreachable', `its peer URL ${peerUrls.join()} accepts no connections`);
    return states.includes('open') ? member : { ...member, status: closed };
  });
  return { ...evidence, members: await Promise.all(members) };
}

const guideJson = ({ members, best, quorum, title, first, ways }: RenderedGuide): Json => ({
  members,
  best: best ?? null,
  quorum,
  title,
  first,
  ways: ways.map(({ title, steps }) => ({
    title,
    steps: steps.map(({ text, lines }) => ({ text, commands: lines.join('\n') })),
  })),
});
