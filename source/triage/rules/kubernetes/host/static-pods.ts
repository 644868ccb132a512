import { safeText } from '../../../../base/text/safe-text.js';
import type { ManifestProof } from '../../../../host/last-run/last-run.js';
import { manifestDirectory } from '../../../../host/manifests/directory.js';
import { hostCommand, repairCommand } from '../../../../messages/typed-command.js';
import { findDownMember } from '../../../evidence/host/down-member.js';
import { findClusterTime } from '../../../evidence/kubernetes/cluster-time.js';
import { isEtcdOut } from '../../../evidence/kubernetes/etcd-outage.js';
import type {
  KubernetesEvidence,
  MissingFile,
  StaticPodEvidence,
} from '../../../evidence/kubernetes/evidence.js';
import { findComponent, isHostApiServerDown } from '../../../evidence/kubernetes/host-state.js';
import type { KubeadmNode } from '../../../evidence/kubernetes/kubeadm-node.js';
import { formatNames, thisHost } from '../../../evidence/kubernetes/names.js';
import { describeManifestDoubt, mayAdviseMove } from '../../../evidence/start/start-doubt.js';
import { buildTitle } from '../../../evidence/title.js';
import type { Advice } from '../../../result/finding.js';
import type { Severity } from '../../../result/severity.js';
import { type Codes, defineRule, type KubernetesVerdict, reportOk, type Verdict } from '../../rule.js';
import { rewriteKubeconfig, rewriteManifest } from '../../steps/kubeadm-commands.js';
import { isControllerDown } from '../controllers.js';
import { hasOtherApiServer } from './api-server-fault.js';
import { judgeCopies } from './manifest-copies.js';

const codes = {
  'manifest-missing': {
    severities: ['warning', 'critical'],
    when: 'A manifest of the control plane is missing.',
  },
  'manifest-unreadable': {
    severities: ['warning', 'critical'],
    when: 'A manifest cannot be parsed.',
  },
  'manifest-file-missing': {
    severities: ['warning', 'critical'],
    when: 'A file that a manifest names does not exist.',
    traits: ['about-credentials'],
  },
  'manifest-file-not-mounted': {
    severities: ['warning', 'critical'],
    when: 'A file that a flag names is not mounted into the pod.',
  },
  'manifest-volume-missing': {
    severities: ['warning', 'critical'],
    when: 'A mount in a manifest has no volume.',
  },
  'manifest-shadowed': {
    severities: ['warning', 'critical'],
    when: 'The kubelet runs a copy in place of the manifest.',
    traits: ['about-manifest-copy', 'blames-no-file'],
  },
  'manifest-duplicate': {
    severities: ['warning'],
    when: 'The manifest directory has a second manifest of a pod.',
    traits: ['about-manifest-copy', 'blames-no-file'],
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const staticPodsRule = defineRule({
  id: 'static-pods',
  link: 'api-server',
  scope: 'host',
  subject: 'API',
  section: 'master',
  traits: ['independent'],
  codes,
  judge: judgeStaticPods,
});

/** Judges the manifests of the control plane on this host. */
function judgeStaticPods(evidence: KubernetesEvidence): readonly KubernetesVerdict<Code>[] {
  const pods = evidence.host?.staticPods ?? [];
  const causes = (evidence.etcd && findDownMember(evidence.etcd))?.causes ?? [];
  // etcd's triage has the remedy for etcd's configuration, and a second piece of advice would compete with it.
  const judged = causes.some(({ concerns }) => concerns === 'configuration')
    ? pods.filter(({ program }) => program !== 'etcd')
    : pods;
  const verdicts = judged.flatMap((pod) => {
    // A fault is only a warning while other masters do the program's work.
    const severity = isProgramUnavailable(pod.program, evidence) ? 'critical' : 'warning';
    const place = ['etcd', 'kube-apiserver'].includes(pod.program) ? {} : ({ link: 'controllers' } as const);
    const found = [judgeCopies(pod, severity, evidence.etcd), judgePod(pod, severity, evidence)];
    return found.flatMap((each) => (each === undefined ? [] : { ...each, ...place, program: pod.program }));
  });
  const areAllJudged = judged.length === pods.length && evidence.host?.hasUnreadManifests !== true;
  return verdicts.length === 0 && pods.length > 0 && areAllJudged
    ? [reportOk('the manifests of this host are complete', thisHost)]
    : verdicts;
}

function judgePod(
  pod: StaticPodEvidence,
  severity: Severity,
  evidence: KubernetesEvidence,
): Verdict<Code> | undefined {
  const { program, state } = pod;
  const path = safeText(pod.path);
  const common = {
    severity,
    subject: thisHost,
    why:
      'files' in state
        ? `${program} ${isKnownDown(program, evidence) ? 'does not run on this host, and stays down until this is corrected' : 'fails at its next start, if it has not stopped already'}`
        : `the kubelet cannot run ${program} on this host without a valid manifest`,
  };
  switch (state.kind) {
    case 'there':
      return undefined;
    case 'missing':
      return {
        ...common,
        code: 'manifest-missing',
        ...describeMissing(program, path, state, evidence),
      };
    case 'not-understood':
      return {
        ...common,
        code: 'manifest-unreadable',
        title: `the manifest of ${program} cannot be read`,
        evidence: `${path}: ${safeText(state.problem)}`,
        next: `correct the file; the kubelet then starts ${program} automatically`,
      };
    case 'lacks-files':
      return {
        ...common,
        code: 'manifest-file-missing',
        ...describeLackedFiles(program, path, state.files, evidence.host?.node),
      };
    case 'lacks-mounts':
      return {
        ...common,
        code: 'manifest-file-not-mounted',
        ...buildTitle(
          `${program} cannot start`,
          `${formatNames(state.files.map((file) => safeText(file.path)))} ${state.files.length === 1 ? 'is' : 'are'} not mounted into its pod`,
        ),
        evidence: [describeNaming(path, state.files), 'no volumeMount covers that path'],
        next: 'add a hostPath volume and a volumeMount for the file or its directory, or remove the flag',
      };
    case 'lacks-volume':
      return {
        ...common,
        code: 'manifest-volume-missing',
        ...buildTitle(
          `the manifest of ${program} is invalid`,
          `the mount ${safeText(state.mount.name)} has no volume`,
        ),
        why: `the kubelet rejects the whole manifest, and does not run ${program} on this host`,
        evidence: `${path}${describeLine(state.mount.line)}: spec.volumes has no entry with this name`,
        next: `add the volume, or remove the volumeMount; the kubelet then starts ${program} automatically`,
      };
  }
}

const describeLine = (line: number | undefined): string => (line === undefined ? '' : `, line ${line}`);

const describeNaming = (path: string, files: readonly MissingFile[]): string =>
  `named in ${path} by ${formatNames(files.map(({ namedBy, line }) => safeText(namedBy) + (line === undefined ? '' : ` (line ${line})`)))}`;

function isKnownDown(program: string, evidence: KubernetesEvidence): boolean {
  if (program === 'etcd') {
    return (evidence.etcd && findDownMember(evidence.etcd))?.isRunning === false;
  }
  return program === 'kube-apiserver'
    ? evidence.hostApiServer?.readiness.kind === 'refused'
    : findComponent(evidence, program)?.state === 'down';
}

function isProgramUnavailable(program: string, evidence: KubernetesEvidence): boolean {
  if (program === 'etcd') {
    return isEtcdOut(evidence);
  }
  const isAlone =
    program === 'kube-apiserver' && isHostApiServerDown(evidence) && !hasOtherApiServer(evidence);
  return isAlone || findClusterTime(evidence).halt !== undefined || isControllerDown(program, evidence);
}

type Description = Pick<Verdict, 'title' | 'titleParts' | 'evidence' | 'next' | 'commands'>;

function describeMissing(
  program: string,
  path: string,
  { copies, best }: Extract<StaticPodEvidence['state'], { kind: 'missing' }>,
  { host, etcd }: KubernetesEvidence,
): Description {
  // Discovery has chosen among the copies of etcd's manifest by their data.
  const parked = (etcd && findDownMember(etcd))?.etcd.parkedManifest;
  const copy = copies.find((each) => each === parked) ?? copies[0];
  const title = `the manifest of ${program} is missing`;
  const unread = copies.find((each) => each.startsWith(`${manifestDirectory}/`));
  if (unread !== undefined && !path.startsWith(`${manifestDirectory}/`)) {
    return {
      title: `the kubelet does not read the directory of the manifest of ${program}`,
      evidence: [
        `staticPodPath leads to ${path}, which does not exist`,
        `the manifest is ${safeText(unread)}`,
      ],
      next: [
        `set staticPodPath in ${safeText(host?.node?.paths?.kubeletConfiguration ?? 'the configuration of the kubelet')} to ${manifestDirectory}`,
        'restart the kubelet',
      ],
    };
  }
  if (copy !== undefined) {
    return {
      title,
      evidence: [`${path} does not exist`, `${formatNames(copies.map(safeText))} may be the missing file`],
      ...adviseReturn(program, path, best?.path ?? copy, best?.proof),
    };
  }
  return {
    title,
    evidence: `${path} does not exist, although other files of ${program} do`,
    ...(host?.node !== undefined
      ? rewriteManifest(program.replace('kube-', ''), host.node)
      : { next: 'copy the manifest from another master, and correct its addresses' }),
  };
}

function adviseReturn(program: string, path: string, copy: string, proof: ManifestProof | undefined): Advice {
  const doubt = proof && describeManifestDoubt(copy, program, proof);
  if (!mayAdviseMove(proof)) {
    return {
      next: `choose the right file in the plan of repair, because ${doubt}`,
      commands: [repairCommand],
    };
  }
  if (copy.includes('backup') && proof?.kind !== 'proven') {
    return {
      next: [
        'the file that was found is an older copy. Compare it with the manifest of another master',
        'copy it into place',
      ],
      commands: [hostCommand('cp', copy, path)],
    };
  }
  return {
    next: `if the manifest was moved away to stop the control plane, move it back${doubt === undefined ? '' : `. Read it first, because ${doubt}`}`,
    commands: [hostCommand('mv', copy, path)],
  };
}

/** CAs and the service account key cannot be regenerated, because existing certificates and tokens depend on them. */
const authority = /(?:^|\/)(?:[\w-]*ca|sa)\.(?:crt|key|pub|pem)$/u;

function describeLackedFiles(
  program: string,
  path: string,
  files: readonly MissingFile[],
  node: KubeadmNode | undefined,
): Description {
  const [first] = files;
  const names = files.map((file) => safeText(file.path));
  const isKubeconfig =
    files.length === 1 && first?.path === `/etc/kubernetes/${program.replace('kube-', '')}.conf`;
  return {
    ...buildTitle(
      `${program} cannot start`,
      `${formatNames(names)} ${files.length === 1 ? 'does' : 'do'} not exist`,
    ),
    evidence: describeNaming(path, files),
    ...(isKubeconfig
      ? rewriteKubeconfig(program.replace('kube-', ''), node)
      : {
          next: files.some((file) => authority.test(file.path))
            ? 'copy the file from another master or a backup. Do not create a new CA or key: nothing in the cluster would trust it'
            : 'copy the file from a backup, or regenerate it with the tool that provisioned this host',
        }),
  };
}
