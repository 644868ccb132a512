import { safeText } from '../../../../base/text/safe-text.js';
import { message } from '../../../../messages/message.js';
import { hostCommand, onThisHost, shellCommand } from '../../../../messages/typed-command.js';
import type { KeyFault, KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { listBrokenKubeconfigs, listLockedOut } from '../../../evidence/kubernetes/host/kubeconfigs.js';
import { findComponent, isHostApiServerDown } from '../../../evidence/kubernetes/host-state.js';
import { formatNames, thisHost } from '../../../evidence/kubernetes/names.js';
import { listOverdueWork } from '../../../evidence/kubernetes/overdue-work.js';
import { isControllerSilent } from '../../../evidence/kubernetes/silent-controllers.js';
import { joinSteps } from '../../../result/finding.js';
import { type Codes, defineRule, type KubernetesVerdict, reportOk, type Verdict } from '../../rule.js';
import { rewriteKubeconfig } from '../../steps/kubeadm-commands.js';
import { explainKubeconfig, type KubeconfigFault, listRejectionTraits } from './kubeconfigs.js';

const codes = {
  'key-file-unusable': {
    severities: ['warning', 'critical'],
    when: 'A key or certificate that a manifest names cannot be loaded.',
    traits: ['about-credentials'],
  },
  'key-files-mismatch': {
    severities: ['warning', 'critical'],
    when: 'A key does not match its certificate, or a certificate does not match its CA.',
    traits: ['about-credentials'],
  },
  'kubeconfig-broken': {
    severities: ['warning'],
    when: '`admin.conf` or your own kubeconfig does not work.',
    traits: ['about-credentials', 'about-tls', 'blames-no-file'],
  },
  'component-kubeconfig-broken': {
    severities: ['warning', 'critical'],
    when: 'The kubeconfig of the scheduler or controller manager does not work.',
    traits: ['about-credentials', 'about-tls'],
  },
  'admin-not-authorized': {
    severities: ['critical'],
    when: 'The binding `kubeadm:cluster-admins` does not authorize `admin.conf`.',
    traits: ['about-authorization', 'blames-no-file'],
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const credentialsRule = defineRule({
  id: 'credentials',
  link: 'api-server',
  provesLink: true,
  scope: 'host',
  subject: 'TLS',
  section: 'master',
  codes,
  judge: judgeCredentials,
});

function judgeCredentials(evidence: KubernetesEvidence): readonly KubernetesVerdict<Code>[] {
  // The rule about this host's services reports the kubelet's kubeconfig.
  const faults = listBrokenKubeconfigs(evidence)
    .filter(({ user }) => user !== 'kubelet')
    .map(explainKubeconfig);
  const admin = faults.find(({ user }) => user === 'admin');
  const isAdminForbidden = admin?.outcome === 'forbidden' && admin.identity === 'kubernetes-admin';
  const verdicts = [
    ...judgeKeys(evidence),
    ...(isAdminForbidden ? [reportAdmin(admin)] : []),
    ...faults
      .filter(
        ({ outcome, identity }) =>
          !(isAdminForbidden && outcome === 'forbidden' && identity === admin.identity),
      )
      .map((fault) => ({
        ...reportKubeconfig(fault, evidence),
        ...fault.advice,
        traits: listRejectionTraits(fault),
      })),
  ];
  const isProven = evidence.kubeconfigs?.some(({ user, outcome }) => user === 'admin' && outcome === 'works');
  return verdicts.length === 0 && isProven
    ? [reportOk('the keys match, and admin.conf is authorized', thisHost)]
    : verdicts;
}

function isFailing(program: string, evidence: KubernetesEvidence): boolean {
  if (program === 'kube-apiserver') {
    const isIdle = listOverdueWork(evidence, 'observe').length > 0;
    return isHostApiServerDown(evidence) || listLockedOut(evidence).length > 0 || isIdle;
  }
  const state = findComponent(evidence, program)?.state ?? 'healthy';
  return state !== 'healthy' || isControllerSilent(program, evidence);
}

const shorten = (path: string): string => safeText(path.replace('/etc/kubernetes/pki/', ''));

const describeFault = ({ path, problem, otherPath }: KeyFault): string =>
  [shorten(path), problem, ...(otherPath === undefined ? [] : [shorten(otherPath)])].join(' ');

/** One wrong file breaks several pairs, so all faults are one finding. */
function judgeKeys(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const faults = evidence.keyFaults ?? [];
  const first = faults.find(({ otherPath }) => otherPath === undefined) ?? faults[0];
  if (first === undefined) {
    return [];
  }
  const title = describeFault(first);
  const others = [...new Set(faults.map(describeFault))].filter((text) => text !== title);
  const paths = [first.path, ...(first.otherPath === undefined ? [] : [first.otherPath])];
  return [
    {
      code: first.otherPath === undefined ? 'key-file-unusable' : 'key-files-mismatch',
      severity: faults.some(({ program }) => isFailing(program, evidence)) ? 'critical' : 'warning',
      subject: thisHost,
      program: first.program,
      title,
      why: `${first.program} cannot work with these files; a running process may keep the old files until it restarts`,
      evidence: [
        `named by ${first.flags.join(' and ')}`,
        ...(others.length > 0 ? [`also: ${formatNames(others)}`] : []),
      ],
      next: message`find the file or flag that was changed, and restore it from a backup. Without a backup, ${onThisHost('repair')} regenerates a certificate that kubeadm can sign. Do not create a new CA or service account key: copy these from another master`,
      commands: [hostCommand('ls', '-l', ...paths)],
    },
  ];
}

function reportAdmin({ evidence }: KubeconfigFault): Verdict<Code> {
  const kubectl = ['kubectl', '--kubeconfig=/etc/kubernetes/super-admin.conf'];
  const binding = ['clusterrolebinding', 'kubeadm:cluster-admins'];
  const create = ['create', ...binding, '--clusterrole=cluster-admin', '--group=kubeadm:cluster-admins'];
  return {
    code: 'admin-not-authorized',
    severity: 'critical',
    subject: thisHost,
    title: 'the binding kubeadm:cluster-admins does not authorize admin.conf',
    why: 'kubectl fails for administrators; workloads are not affected',
    evidence,
    next: 'on the first master, restore the ClusterRoleBinding with super-admin.conf',
    commands: [
      shellCommand(
        ...kubectl,
        ...create,
        '--dry-run=client',
        '-o',
        'yaml',
        '|',
        ...kubectl,
        'auth',
        'reconcile',
        '-f',
        '-',
      ),
    ],
  };
}

function reportKubeconfig(fault: KubeconfigFault, all: KubernetesEvidence): KubernetesVerdict<Code> {
  const { user, path, title, evidence, outcome, identity } = fault;
  const common = { subject: thisHost, path: safeText(path), title, evidence, placeOf: 'api-server' } as const;
  const repair = rewriteKubeconfig(user.replace('kube-', ''), all.host?.node);
  const advice =
    outcome === 'forbidden' && identity === `system:${user}`
      ? { next: `restore the ClusterRole and the ClusterRoleBinding system:${user}` }
      : {
          ...repair,
          next: message`restore the file from a backup. Otherwise move it away, and ${joinSteps(repair.next)}`,
        };
  const ofUser = { ...common, code: 'kubeconfig-broken', severity: 'warning' } as const;
  if (user === 'caller') {
    return {
      ...ofUser,
      why: 'kubectl fails for the user who runs this command; the cluster is not affected',
      next: `get a new kubeconfig. An administrator can copy /etc/kubernetes/admin.conf to ${safeText(path)}`,
    };
  }
  return user === 'admin'
    ? { ...ofUser, ...advice, why: 'kubectl and kubeadm fail with this file; the cluster is not affected' }
    : {
        ...common,
        ...advice,
        code: 'component-kubeconfig-broken',
        link: 'controllers',
        program: user,
        severity: isFailing(user, all) ? 'critical' : 'warning',
        why: `${user} cannot work with this file; a running process may keep the old file until it restarts`,
      };
}
