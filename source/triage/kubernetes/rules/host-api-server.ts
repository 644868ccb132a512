/** Judges the API server of this host by its `/readyz` and its log. */

import { clockTime } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { isPlain, isReadWhole } from '../../../keyspace/storage/kind-storage.js';
import { formatList } from '../../etcd/responding-members.js';
import { etcdscopeCommand, hostCommand, type TypedCommand } from '../../typed-command.js';
import { findClusterTime } from '../cluster-time.js';
import type { HostApiServer, KubernetesEvidence, LogCause, LoggedFault, Readiness } from '../evidence.js';
import { formatNames, type KubernetesVerdict, thisHost } from '../finding.js';
import { showKubelet, showProgram } from '../host-commands.js';
import { isEtcdOut } from './etcd.js';
import { judgeValues } from './storage/damage.js';
import { judgeEncryption } from './storage/encryption.js';
import { listLiveKinds } from './storage/live-kinds.js';
import { judgeStoredVersions } from './storage/versions.js';
import { isConversionReported } from './webhooks.js';

const program = 'kube-apiserver';

interface Remedy {
  /** The end of the title. */
  readonly cause: string;
  readonly next: string;
  /** The words to look for in the manifest. */
  readonly pattern?: string;
  readonly commands?: readonly TypedCommand[];
  /** True when neither stored values nor expired certificates can be behind it. */
  readonly isRoot?: true;
}

const remedies: Readonly<Record<LogCause, Remedy>> = {
  flag: {
    cause: 'it rejects a flag',
    next: 'correct or remove the flag in its manifest; an upgrade may have removed it',
    isRoot: true,
  },
  port: {
    cause: 'it cannot listen on its port',
    next: 'stop the program that has the port, or correct --bind-address and --secure-port',
    commands: [hostCommand('ss', '-ltnp')],
    isRoot: true,
  },
  'encryption-configuration': {
    cause: 'it cannot load its encryption configuration',
    next: 'correct the file, or copy it from another master or a backup. Keep all of its keys',
    pattern: '--encryption-provider-config',
    isRoot: true,
  },
  file: {
    cause: 'it cannot read a file',
    next: 'put the file back, and see that its manifest mounts it',
    isRoot: true,
  },
  decryption: {
    cause: 'it cannot decrypt stored objects',
    next: 'see which key they need. If its encryption configuration lacks that key, put it back from another master or a backup; then restart the API server',
    commands: [etcdscopeCommand('kube', 'storage')],
  },
  kms: {
    cause: 'its KMS plugin fails',
    next: 'see whether the plugin runs, reaches its key service, and has its socket mounted into the API server',
  },
  'etcd-tls': {
    cause: 'its TLS handshake with etcd fails',
    next: 'check the files of --etcd-cafile, --etcd-certfile and --etcd-keyfile, and that etcd’s certificate names the address in --etcd-servers',
    pattern: '--etcd-',
  },
  'etcd-unreachable': {
    cause: 'it cannot reach etcd',
    next: 'compare --etcd-servers with the client URLs of the members',
    pattern: '--etcd-',
    commands: [etcdscopeCommand('members')],
  },
  list: {
    cause: 'it cannot list stored objects',
    next: 'find the values that it cannot read',
    commands: [etcdscopeCommand('damaged')],
  },
};

/** True when `/readyz` fails, or could not be asked and the log ends with a failure. */
export function isHostApiServerDown({ hostApiServer }: KubernetesEvidence): boolean {
  const kind = hostApiServer?.readiness.kind ?? 'ready';
  return kind === 'unchecked' ? hostApiServer?.log?.fatal !== undefined : kind !== 'ready';
}

/** The key of this host's API server stays in etcd for 15 s after its end. */
export function hasOtherApiServer(evidence: KubernetesEvidence): boolean {
  const { items } = evidence.aliveApiServers;
  const own = evidence.hostApiServer?.address;
  const hasOther = own === undefined ? items.length > 1 : items.some((address) => address !== own);
  return hasOther && findClusterTime(evidence).halt === undefined && !isEtcdOut(evidence);
}

/** True when the only API server runs and does not serve, for no known reason but its lists. */
export function isHostApiServerStarved(evidence: KubernetesEvidence): boolean {
  const { hostApiServer: server } = evidence;
  if (server === undefined || hasOtherApiServer(evidence)) {
    return false;
  }
  const { readiness } = server;
  const isWaiting =
    readiness.kind === 'silent' || (readiness.kind === 'not-ready' && !readiness.checks.includes('shutdown'));
  return isWaiting && (findFault(server)?.cause ?? findCauseInChecks(readiness) ?? 'list') === 'list';
}

export function judgeHostApiServer(evidence: KubernetesEvidence): readonly KubernetesVerdict[] {
  const { hostApiServer: server } = evidence;
  if (server === undefined || !isHostApiServerDown(evidence)) {
    return [];
  }
  const fault = findFault(server);
  const cause = fault?.cause ?? findCauseInChecks(server.readiness);
  const remedy = cause && selectRemedy(cause, fault, evidence);
  const hasEnded = fault !== undefined && fault === server.log?.fatal;
  const state = hasEnded ? 'fails' : states[server.readiness.kind];
  const isAlone = !hasOtherApiServer(evidence);
  return [
    {
      severity: isAlone ? 'critical' : 'warning',
      subject: thisHost,
      title: `the API server of this host ${state}${remedy === undefined ? '' : `: ${remedy.cause}`}`,
      why: isAlone
        ? 'kubectl fails, and pods may not be scheduled, replaced or updated; running containers continue'
        : 'clients that are sent to it fail, and the next failure may stop the control plane',
      evidence: [...describeReadiness(server.readiness), ...describeLog(server, fault)].join('; '),
      ...suggest(evidence, remedy, fault),
      ...(hasEnded && remedy?.isRoot && { placeOf: 'static-pods' }),
    },
  ];
}

/** The log says that decryption fails whether a key, a plugin, a mount or only a restart is missing. */
function selectRemedy(cause: LogCause, fault: LoggedFault | undefined, evidence: KubernetesEvidence): Remedy {
  const remedy = remedies[cause];
  const { hostApiServer: server } = evidence;
  if (server === undefined || (cause !== 'decryption' && cause !== 'kms')) {
    return remedy;
  }
  if (server.unmountedSocket !== undefined) {
    return {
      cause: 'the socket of its KMS plugin is not mounted into its pod',
      next: `add a hostPath volume and a volumeMount for the directory of ${server.unmountedSocket} to its manifest. Leave the encryption configuration as it is`,
      pattern: 'mountPath',
    };
  }
  const line = fault?.line ?? '';
  if (cause === 'kms' || findCauseInChecks(server.readiness) === 'kms' || /rpc error|\bDEK\b/u.test(line)) {
    return { cause: remedy.cause, next: remedies.kms.next };
  }
  if (hasEncryptionFault(evidence)) {
    return { ...remedy, next: 'do what the finding about encryption says' };
  }
  return isReadableWithFile(line, evidence)
    ? {
        cause: remedy.cause,
        next: 'the encryption configuration on disk reads these objects, so it probably runs with an older one. Restart the API server: stop its container, and the kubelet starts it again',
      }
    : remedy;
}

const hasEncryptionFault = (evidence: KubernetesEvidence): boolean =>
  judgeEncryption(evidence).some(({ severity }) => severity === 'critical');

/** True when this host's configuration reads all values of the encrypted kinds, and of the kind in the log line. */
function isReadableWithFile(line: string, { storage }: KubernetesEvidence): boolean {
  const kinds = listLiveKinds(storage).filter(
    ({ directory, protections }) => line.includes(`/${directory}`) || !protections.every(isPlain),
  );
  return (
    storage.survey?.keyring.origin.kind === 'host' &&
    storage.ageMs === undefined &&
    kinds.length > 0 &&
    kinds.every(
      (kind) =>
        isReadWhole(kind) &&
        kind.damage.length === 0 &&
        kind.protections.every(({ obstacle }) => obstacle === undefined),
    )
  );
}

/** `/readyz` covers the lists at the start only. The rules about stored values and webhooks come first: they name causes. */
export function judgeFailingLists(evidence: KubernetesEvidence): readonly KubernetesVerdict[] {
  if (isHostApiServerDown(evidence) || isEtcdOut(evidence)) {
    return [];
  }
  const failing = (evidence.hostApiServer?.log?.failingLists ?? []).filter(
    ({ resource }) => !isConversionReported(resource, evidence) && !hasReportedValues(resource, evidence),
  );
  const groups = Map.groupBy(failing, (fault) => suggestForList(fault, evidence).next);
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(
      (first): KubernetesVerdict => ({
        severity: 'warning',
        subject: thisHost,
        title: `the API server of this host cannot list ${formatList(group.map(({ resource }) => resource))}`,
        why: `kubectl get fails for ${group.length === 1 ? 'this kind' : 'these kinds'}, and so do the controllers that need the objects`,
        evidence: `its log repeats: ${first.line}`,
        ...suggestForList(first, evidence),
        placeOf: 'api-services',
      }),
    ),
  );
}

/** True when a rule about stored values has a critical finding about this kind. */
function hasReportedValues(resource: string, evidence: KubernetesEvidence): boolean {
  const { survey } = evidence.storage;
  // The log names a built-in kind with its group, and the registry without it.
  const [kind] = [resource, resource.split('.')[0]].flatMap(
    (name) => survey?.kinds.find((each) => each.resource === name) ?? [],
  );
  const kinds = kind === undefined ? [] : [kind];
  const ofKind = { ...evidence, damaged: [], storage: { survey: survey && { ...survey, kinds } } };
  return [judgeEncryption, judgeStoredVersions, judgeValues].some((judge) =>
    judge(ofKind).some(({ severity }) => severity === 'critical'),
  );
}

function suggestForList(
  fault: LoggedFault,
  evidence: KubernetesEvidence,
): Pick<KubernetesVerdict, 'next' | 'commands'> {
  if (fault.line.includes('conversion webhook')) {
    return {
      next: 'repair the conversion webhook that the CRD names: see whether the API server reaches it, and read its log',
      commands: showProgram(evidence.host, program),
    };
  }
  return fault.cause === 'decryption' || fault.cause === 'kms'
    ? suggest(evidence, selectRemedy(fault.cause, fault, evidence), fault)
    : {
        next: 'repair what that line names; if it names a key, find all values that cannot be read',
        commands: [etcdscopeCommand('damaged')],
      };
}

const states: Readonly<Record<Readiness['kind'], string>> = {
  ready: 'is ready',
  unchecked: 'fails',
  'not-ready': 'is not ready',
  refused: 'does not run',
  silent: 'does not respond',
  untrusted: 'has a certificate that clients reject',
};

/** The complaints of a server that was stopped are not the reason why it does not run. */
function findFault({ readiness, log }: HostApiServer): LoggedFault | undefined {
  switch (readiness.kind) {
    case 'not-ready':
      return readiness.checks.includes('shutdown')
        ? undefined
        : [log?.complaint, log?.fatal].find(
            (fault) => fault !== undefined && fitsChecks(fault, readiness.checks),
          );
    case 'silent':
      return log?.fatal ?? log?.complaint;
    default:
      return log?.fatal;
  }
}

/** Lists fail while etcd is away, and complaints about etcd stay in the log after it is back. */
const fitsChecks = ({ cause }: LoggedFault, checks: readonly string[]): boolean =>
  (cause?.startsWith('etcd') === true) === checks.some((name) => name.startsWith('etcd'));

function findCauseInChecks(readiness: Readiness): LogCause | undefined {
  const checks = readiness.kind === 'not-ready' ? readiness.checks : [];
  if (checks.some((name) => name.startsWith('etcd'))) {
    return 'etcd-unreachable';
  }
  return checks.some((name) => name.startsWith('kms-provider')) ? 'kms' : undefined;
}

function describeReadiness(readiness: Readiness): readonly string[] {
  switch (readiness.kind) {
    case 'not-ready': {
      const { status, checks, reason } = readiness;
      const failed = checks.length === 0 ? `responds with ${status}` : `fails in ${formatNames(checks)}`;
      return [`/readyz ${failed}${reason === '' ? '' : ` (${reason})`}`];
    }
    case 'refused':
      return [`nothing listens on ${readiness.endpoint}`];
    case 'silent':
      return [`${readiness.endpoint} accepts a connection, and gives no response (${readiness.code})`];
    case 'untrusted':
      return [`this host’s CA does not verify ${readiness.endpoint} (${readiness.code})`];
    default:
      return [];
  }
}

function describeLog({ log }: HostApiServer, fault: LoggedFault | undefined): readonly string[] {
  if (fault !== undefined) {
    return [`its log${fault.atMs === undefined ? '' : ` at ${clockTime(fault.atMs)}`}: ${fault.line}`];
  }
  return log === undefined
    ? []
    : [log.problem === undefined ? 'its log names no cause' : safeText(log.problem)];
}

function suggest(
  evidence: KubernetesEvidence,
  remedy: Remedy | undefined,
  fault: LoggedFault | undefined,
): Pick<KubernetesVerdict, 'next' | 'commands'> {
  const { host, hostApiServer } = evidence;
  const pod = host?.staticPods.find((each) => each.program === program);
  const show = showProgram(host, program);
  if (pod !== undefined && pod.state.kind !== 'there') {
    return {
      next: `first do what the finding about ${program} on this host says, then see whether it starts`,
      commands: show,
    };
  }
  if (isEtcdOut(evidence) && remedy?.isRoot === undefined) {
    return { next: 'first repair etcd, then see whether it recovers', commands: show };
  }
  if (remedy === undefined && fault !== undefined) {
    return { next: 'correct what that line names; the lines before it may say more', commands: show };
  }
  if (remedy === undefined) {
    return hostApiServer?.readiness.kind === 'refused' && pod !== undefined
      ? {
          next: 'see whether it is being restarted, and whether the kubelet runs',
          commands: [...show, ...showKubelet(host)],
        }
      : { next: 'if it was just started, check again in a minute; otherwise read its log', commands: show };
  }
  const pattern = remedy.pattern ?? (fault?.flag && `--${fault.flag}`);
  const find = pattern && pod ? [hostCommand('grep', '-n', '-e', pattern, pod.path)] : [];
  const commands = [...find, ...(remedy.commands ?? [])];
  return { next: remedy.next, commands: commands.length > 0 ? commands : show };
}
