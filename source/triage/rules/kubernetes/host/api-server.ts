import { listGroups } from '../../../../base/collections.js';
import { formatList } from '../../../../base/text/format-list.js';
import { clockTime } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { isPlain, isReadWhole } from '../../../../keyspace/storage/kind-storage.js';
import { hostCommand, onExamined, type TypedCommand } from '../../../../messages/typed-command.js';
import { type Fact, quoteOwnLog } from '../../../evidence/facts.js';
import { isEtcdOut } from '../../../evidence/kubernetes/etcd-outage.js';
import type {
  ComponentUnit,
  HostApiServer,
  KubernetesEvidence,
  LogCause,
  LoggedFault,
  Readiness,
} from '../../../evidence/kubernetes/evidence.js';
import {
  describeRepeatedError,
  describeRestarts,
  findUnit,
  isHostApiServerDown,
  isUnitDown,
  needsOnlyStart,
} from '../../../evidence/kubernetes/host-state.js';
import { formatNames, thisHost } from '../../../evidence/kubernetes/names.js';
import { listLiveKinds } from '../../../evidence/kubernetes/storage.js';
import { buildTitle, type Title } from '../../../evidence/title.js';
import { type Advice, joinSteps } from '../../../result/finding.js';
import type { Trait } from '../../../result/traits.js';
import type { Codes, KubernetesVerdict } from '../../rule.js';
import { adviseFirewall } from '../../steps/firewall-advice.js';
import { showKubelet, showProgram } from '../../steps/host-commands.js';
import { showDamaged, showMembers } from '../../steps/view-commands.js';
import { judgeValues } from '../storage/damage.js';
import { judgeEncryption } from '../storage/encryption.js';
import { judgeStoredVersions } from '../storage/versions.js';
import { isConversionReported } from '../webhooks.js';
import {
  findCause,
  findCauseInChecks,
  findFault,
  hasOtherApiServer,
  isKubectlDown,
} from './api-server-fault.js';
import { findOtherEtcd, findWrongEtcdServers } from './etcd-servers.js';
import { explainMemoryKill, killedForMemory } from './memory-kill.js';
import { addRestart, adviseOnEnd, describeUnit } from './units.js';

const program = 'kube-apiserver';

export const hostApiServerCodes = {
  'api-server-unhealthy': {
    severities: ['warning', 'critical'],
    when: "This host's API server fails `/readyz` or keeps restarting, and none of the following causes applies.",
    traits: ['symptom', 'follows-restart'],
  },
  'api-server-bad-flag': {
    severities: ['warning', 'critical'],
    when: "This host's API server rejects a flag.",
  },
  'api-server-cannot-listen': {
    severities: ['warning', 'critical'],
    when: "This host's API server cannot listen on its port.",
    traits: ['follows-restart'],
  },
  'api-server-bad-encryption-config': {
    severities: ['warning', 'critical'],
    when: "This host's API server cannot load its encryption configuration.",
  },
  'api-server-cannot-read-file': {
    severities: ['warning', 'critical'],
    when: "This host's API server cannot read a file.",
    traits: ['symptom', 'about-credentials'],
  },
  'api-server-cannot-decrypt': {
    severities: ['warning', 'critical'],
    when: "This host's API server cannot decrypt stored objects.",
  },
  'api-server-kms-failing': {
    severities: ['warning', 'critical'],
    when: "The KMS plugin of this host's API server fails.",
  },
  'api-server-kms-not-mounted': {
    severities: ['warning', 'critical'],
    when: "The socket of the KMS plugin is not mounted into the pod of this host's API server.",
  },
  'api-server-etcd-tls': {
    severities: ['warning', 'critical'],
    when: "The TLS handshake between this host's API server and etcd fails.",
    traits: ['about-tls', 'about-credentials'],
  },
  'api-server-etcd-unreachable': {
    severities: ['warning', 'critical'],
    when: "This host's API server cannot reach its main etcd, or an etcd that `--etcd-servers-overrides` names.",
    traits: ['follows-restart'],
  },
  'api-server-unreadable-objects': {
    severities: ['warning', 'critical'],
    when: "This host's API server is not ready, because it cannot list stored objects.",
  },
  'api-server-cannot-list': {
    severities: ['warning'],
    when: "This host's API server is ready, but it keeps logging that it cannot list the objects of a kind.",
  },
} satisfies Codes;
type Code = keyof typeof hostApiServerCodes;

interface FaultAdvice {
  readonly code: Code;
  /** The end of the title, after its subject. */
  readonly cause: string;
  readonly next: string;
  /** Replaces `next` for an API server that runs as a unit. */
  readonly nextForUnit?: string;
  /** The words to look for in the manifest, or in the files of the unit. */
  readonly pattern?: string;
  readonly commands?: readonly TypedCommand[];
  /** True if neither stored values nor expired certificates can cause this fault. */
  readonly isRoot?: true;
}

const adviceByCause: Readonly<Record<LogCause, FaultAdvice>> = {
  flag: {
    code: 'api-server-bad-flag',
    cause: 'rejects a flag',
    next: 'correct or remove the flag in the API server’s manifest. After an upgrade, the flag may no longer exist',
    nextForUnit:
      'correct or remove the flag in the API server’s unit. After an upgrade, the flag may no longer exist',
    isRoot: true,
  },
  port: {
    code: 'api-server-cannot-listen',
    cause: 'cannot listen on its port',
    next: 'stop the program that uses the port, or correct --bind-address and --secure-port',
    commands: [hostCommand('ss', '-ltnp')],
    isRoot: true,
  },
  'encryption-configuration': {
    code: 'api-server-bad-encryption-config',
    cause: 'cannot load its encryption configuration',
    next: 'correct the encryption configuration file, or copy it from another master or a backup. Keep all of its keys',
    pattern: '--encryption-provider-config',
    isRoot: true,
  },
  file: {
    code: 'api-server-cannot-read-file',
    cause: 'cannot read a file',
    next: 'put the file back, and make sure that the API server’s manifest mounts it',
    nextForUnit: 'put the file back, and make sure that the user of the API server’s unit may read it',
    isRoot: true,
  },
  decryption: {
    code: 'api-server-cannot-decrypt',
    cause: 'cannot decrypt stored objects',
    next: 'find out which key the objects need. If the encryption configuration lacks that key, copy the key from another master or a backup, then restart the API server',
    commands: [onExamined('kube', 'storage')],
  },
  kms: {
    code: 'api-server-kms-failing',
    cause: 'has a failing KMS plugin',
    next: 'check that the KMS plugin runs, that it reaches its key service, and that its socket is mounted into the API server’s pod',
    nextForUnit: 'check that the KMS plugin runs, and that it reaches its key service',
  },
  'etcd-tls': {
    code: 'api-server-etcd-tls',
    cause: 'fails the TLS handshake with etcd',
    next: 'check the files that --etcd-cafile, --etcd-certfile and --etcd-keyfile name, and check that etcd’s certificate includes the address in --etcd-servers',
    pattern: '--etcd-',
  },
  'etcd-unreachable': {
    code: 'api-server-etcd-unreachable',
    cause: 'cannot reach etcd',
    next: 'compare --etcd-servers with the client URLs of the etcd members',
    pattern: '--etcd-',
    commands: [showMembers],
  },
  list: {
    code: 'api-server-unreadable-objects',
    cause: 'cannot list stored objects',
    next: 'find the stored values that the API server cannot read',
    commands: [showDamaged],
  },
};

export function judgeHostApiServer(evidence: KubernetesEvidence): readonly KubernetesVerdict<Code>[] {
  const { hostApiServer: server } = evidence;
  if (server === undefined || !isHostApiServerDown(evidence)) {
    return [];
  }
  const kill = findKill(server, evidence);
  const [fault, cause] = kill ? [] : [findFault(server), findCause(server, evidence)];
  const wrong = cause === 'etcd-unreachable' ? findWrongEtcdServers(evidence) : undefined;
  const advice = cause && selectAdvice(cause, fault, evidence);
  const hasEnded = fault !== undefined && fault === server.log?.fatal;
  const state = describeState(server, kill !== undefined, hasEnded);
  const isAlone = !hasOtherApiServer(evidence);
  const problem = describeCause(advice, hasEnded ? fault.flag : undefined);
  const isDown = isKubectlDown(evidence);
  const unit = findUnit(evidence.host, program);
  return [
    {
      code: advice?.code ?? 'api-server-unhealthy',
      severity: isAlone ? 'critical' : 'warning',
      subject: thisHost,
      ...buildTitles(state, problem && `it ${problem}`),
      ...(isAlone && isDown && buildTitle('kubectl is down', `the API server ${problem ?? state}`)),
      why: isAlone
        ? `kubectl ${isDown ? 'fails' : 'may fail'}, and pods may not be scheduled, replaced or updated; running containers continue`
        : 'requests that are routed to this API server fail, and one more failure may stop the control plane',
      evidence: wrong?.evidence ?? describeServer(server, fault, unit),
      ...(wrong === undefined ? suggest(evidence, advice, fault) : addRestart({ next: wrong.next }, unit)),
      traits: listTraits(evidence),
      ...(kill && explainMemoryKill(kill, program, evidence)),
      ...(hasEnded && advice?.isRoot && { placeOf: 'static-pods' }),
    },
  ];
}

/** With an expired certificate, a handshake fails, or the API server gives up waiting for etcd. */
function listTraits(evidence: KubernetesEvidence): readonly Trait[] {
  const { log, memoryKill } = evidence.hostApiServer ?? {};
  const mayBeHandshake = /x509|tls:|expired|connection|deadline|timed? ?out|PostStartHook/iu;
  const hasOwnError = log?.fatal !== undefined && !mayBeHandshake.test(log.fatal.line);
  return hasOwnError || memoryKill || findWrongEtcdServers(evidence)?.isPeerPort
    ? ['blames-no-certificate']
    : [];
}

/** An OOM kill is preferred to any log line as the cause, unless etcd is down: more memory would not help then. */
const findKill = ({ memoryKill }: HostApiServer, evidence: KubernetesEvidence) =>
  isEtcdOut(evidence) ? undefined : memoryKill;

function describeState({ readiness }: HostApiServer, isKilled: boolean, hasEnded: boolean): string {
  return isKilled ? killedForMemory : hasEnded ? 'fails' : states[readiness.kind];
}

function describeCause(advice: FaultAdvice | undefined, flag: string | undefined): string | undefined {
  return flag !== undefined && (advice === undefined || advice === adviceByCause.flag)
    ? `rejects --${flag}`
    : advice?.cause;
}

/** With the short title, the most frequent outage fits into a top line of 80 columns. */
const buildTitles = (state: string, cause?: string): Title & { readonly shortTitle: Title } => ({
  ...buildTitle(`the API server of this host ${state}`, cause),
  shortTitle: buildTitle(`local API server ${state}`, cause),
});

/** The log reports the same decryption failure for a missing key, plugin, mount or restart, so this tells them apart. */
function selectAdvice(
  cause: LogCause,
  fault: LoggedFault | undefined,
  evidence: KubernetesEvidence,
): FaultAdvice {
  const advice = adviceByCause[cause];
  const { hostApiServer: server } = evidence;
  const other = cause === 'etcd-unreachable' ? findOtherEtcd(evidence, fault?.line ?? '') : undefined;
  if (other !== undefined) {
    return {
      code: advice.code,
      cause: `cannot reach the etcd for ${other.resource}`,
      next: `start the etcd at ${other.address}, or correct --etcd-servers-overrides`,
      pattern: '--etcd-',
    };
  }
  if (server === undefined || (cause !== 'decryption' && cause !== 'kms')) {
    return advice;
  }
  if (server.unmountedSocket !== undefined) {
    return {
      code: 'api-server-kms-not-mounted',
      cause: 'has no mount for the socket of its KMS plugin',
      next: `add a hostPath volume and a volumeMount for the directory of ${server.unmountedSocket} to the API server’s manifest. Leave the encryption configuration as it is`,
      pattern: 'mountPath',
    };
  }
  const line = fault?.line ?? '';
  if (cause === 'kms' || findCauseInChecks(server.readiness) === 'kms' || /rpc error|\bDEK\b/u.test(line)) {
    return { ...adviceByCause.kms, cause: advice.cause };
  }
  if (hasEncryptionFault(evidence)) {
    return { ...advice, next: 'follow the next step of the finding about encryption' };
  }
  return isReadableWithFile(line, evidence)
    ? {
        code: advice.code,
        cause: advice.cause,
        next: 'the encryption configuration on disk can decrypt these objects, so the API server probably still uses an older configuration. Restart the API server: stop its container, and the kubelet starts it again',
        nextForUnit:
          'the encryption configuration on disk can decrypt these objects, so the API server probably still uses an older configuration',
      }
    : advice;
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
    storage.isOutdated !== true &&
    kinds.length > 0 &&
    kinds.every(
      (kind) =>
        isReadWhole(kind) &&
        kind.damage.length === 0 &&
        kind.protections.every(({ obstacle }) => obstacle === undefined),
    )
  );
}

/** `/readyz` checks lists only at start-up. Kinds that the rules about values or webhooks already explain are left out. */
export function judgeFailingLists(evidence: KubernetesEvidence): readonly KubernetesVerdict<Code>[] {
  if (isHostApiServerDown(evidence) || isEtcdOut(evidence)) {
    return [];
  }
  const failing = (evidence.hostApiServer?.log?.failingLists ?? []).filter(
    ({ resource }) => !isConversionReported(resource, evidence) && !hasReportedValues(resource, evidence),
  );
  return listGroups(failing, (fault) => joinSteps(suggestForList(fault, evidence).next)).map((group) => ({
    code: 'api-server-cannot-list',
    severity: 'warning',
    subject: thisHost,
    ...buildTitles(`cannot list ${formatList(group.map(({ resource }) => resource))}`),
    why: `kubectl get fails for ${group.length === 1 ? 'this kind' : 'these kinds'}, and so do the controllers that need the objects`,
    evidence: quoteOwnLog(group[0].line, ' repeats'),
    ...suggestForList(group[0], evidence),
    placeOf: 'controllers',
  }));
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

function suggestForList(fault: LoggedFault, evidence: KubernetesEvidence): Advice {
  if (fault.line.includes('conversion webhook')) {
    return {
      next: 'repair the conversion webhook that the CRD names: check whether the API server can reach the webhook, and read its log',
      commands: showProgram(evidence.host, program),
    };
  }
  return fault.cause === 'decryption' || fault.cause === 'kms'
    ? suggest(evidence, selectAdvice(fault.cause, fault, evidence), fault)
    : {
        next: 'fix the error in the quoted log line. If the line names a key, find all stored values that cannot be read',
        commands: [showDamaged],
      };
}

const states: Readonly<Record<Readiness['kind'], string>> = {
  ready: 'is ready',
  unchecked: 'fails',
  'not-ready': 'is not ready',
  refused: 'does not run',
  blocked: 'is behind a blocked port',
  silent: 'does not respond',
  untrusted: 'has a certificate that clients reject',
};

function describeReadiness(readiness: Readiness): readonly string[] {
  switch (readiness.kind) {
    case 'not-ready': {
      const { status, checks, reason } = readiness;
      const failed =
        checks.length === 0 ? `responds with ${status}` : `reports a failure of ${formatNames(checks)}`;
      return [`/readyz ${failed}${reason === '' ? '' : ` (${reason})`}`];
    }
    case 'refused':
      return [`nothing listens on ${readiness.endpoint}`];
    case 'blocked':
      return [`it listens on ${readiness.endpoint}, but no connection reaches it`];
    case 'silent':
      return [`${readiness.endpoint} accepts a connection but does not respond (${readiness.code})`];
    case 'untrusted':
      return [`this host’s CA does not verify ${readiness.endpoint} (${readiness.code})`];
    default:
      return [];
  }
}

/** A log line that explains the failure comes first, because it is the decisive fact. */
function describeServer(
  server: HostApiServer,
  fault: LoggedFault | undefined,
  unit: ComponentUnit | undefined,
): readonly Fact[] {
  const present = [...describeUnit(unit), ...describeReadiness(server.readiness)];
  if (fault === undefined && unit?.end?.reason === 'planned') {
    return present;
  }
  const state = [...present, ...describeRestarts(server.log)];
  const log = describeLog(server, fault);
  return fault === undefined ? [...state, ...log] : [...log, ...state];
}

function describeLog({ log, readiness }: HostApiServer, fault: LoggedFault | undefined): readonly Fact[] {
  if (fault !== undefined) {
    return [quoteOwnLog(fault.line, fault.atMs === undefined ? '' : ` at ${clockTime(fault.atMs)}`)];
  }
  if (readiness.kind === 'blocked') {
    return [];
  }
  if (log?.repeatedError !== undefined) {
    return describeRepeatedError(log.repeatedError);
  }
  return log === undefined
    ? []
    : [log.problem === undefined ? 'its log names no cause' : safeText(log.problem)];
}

function suggest(
  evidence: KubernetesEvidence,
  advice: FaultAdvice | undefined,
  fault: LoggedFault | undefined,
): Advice {
  const { host, hostApiServer } = evidence;
  const pod = host?.staticPods.find((each) => each.program === program);
  const show = showProgram(host, program);
  if (pod !== undefined && pod.state.kind !== 'there') {
    return {
      next: [
        `fix the finding about the manifest of ${program} on this host`,
        'check whether the API server starts',
      ],
      commands: show,
    };
  }
  if (hostApiServer?.readiness.kind === 'blocked') {
    return adviseFirewall(evidence.firewalls);
  }
  if (isEtcdOut(evidence) && advice?.isRoot === undefined) {
    return { next: ['repair etcd', 'check whether the API server recovers'], commands: show };
  }
  const unit = findUnit(host, program);
  if (unit !== undefined) {
    return suggestForUnit(unit, advice, fault, show);
  }
  if (advice === undefined && fault !== undefined) {
    return { next: fixQuotedError, commands: show };
  }
  if (advice === undefined && hostApiServer?.log?.keepsRestarting === true) {
    return {
      next: 'find in its log, and in the log of the kubelet, why the API server keeps restarting',
      commands: [...show, ...showKubelet(host)],
    };
  }
  if (advice === undefined) {
    return hostApiServer?.readiness.kind === 'refused' && pod !== undefined
      ? {
          next: 'check whether the API server is being restarted, and whether the kubelet runs',
          commands: [...show, ...showKubelet(host)],
        }
      : { next: waitOrReadLog, commands: show };
  }
  return { next: advice.next, commands: listCommands(advice, fault, pod ? [pod.path] : []) ?? show };
}

const fixQuotedError = 'fix the error in the quoted log line. Earlier lines of the log may have more details';
const waitOrReadLog = 'if the API server was just started, check again in a minute; otherwise read its log';

/** @param files the manifest, or the files of the unit */
function listCommands(advice: FaultAdvice, fault: LoggedFault | undefined, files: readonly string[]) {
  const pattern = advice.pattern ?? (fault?.flag && `--${fault.flag}`);
  const find = pattern && files.length > 0 ? [hostCommand('grep', '-n', '-e', pattern, ...files)] : [];
  const commands = [...find, ...(advice.commands ?? [])];
  return commands.length > 0 ? commands : undefined;
}

function suggestForUnit(
  unit: ComponentUnit,
  advice: FaultAdvice | undefined,
  fault: LoggedFault | undefined,
  show: readonly TypedCommand[],
): Advice {
  if (advice !== undefined) {
    const commands = listCommands(advice, fault, unit.files) ?? show;
    // A server that runs recovers by itself from a fault of etcd or of a stored value.
    const needsRestart = isUnitDown(unit) || advice.isRoot || advice.code === 'api-server-cannot-decrypt';
    return addRestart({ next: advice.nextForUnit ?? advice.next, commands }, needsRestart ? unit : undefined);
  }
  if (fault !== undefined && !needsOnlyStart(unit)) {
    return addRestart({ next: fixQuotedError, commands: show }, unit);
  }
  return isUnitDown(unit) ? adviseOnEnd(unit) : { next: waitOrReadLog, commands: show };
}
