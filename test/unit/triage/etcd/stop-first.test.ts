import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { chooseRemedy, prepareRepair } from '../../../../source/actions/repair/choose-remedy.js';
import type { HostEtcd, Installation } from '../../../../source/etcd/distributions/installation.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { hostCommand } from '../../../../source/messages/typed-command.js';
import { fatalMessages } from '../../../../source/triage/causes/etcd.js';
import {
  kernelMessages,
  kubeletMessages,
  podMessages,
  systemdMessages,
} from '../../../../source/triage/causes/host.js';
import type { Change } from '../../../../source/triage/evidence/changes/evidence.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import type { StaticPodEvidence } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import type { StartCause } from '../../../../source/triage/evidence/start/cause.js';
import { buildCause, hasCorrection } from '../../../../source/triage/evidence/start/cause.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import { listAdviceItems } from '../../../../source/triage/result/finding-details.js';
import { addChange } from '../../../../source/triage/rules/changes/finding-text.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { judgeKubernetes } from '../../../../source/triage/rules/kubernetes/judge.js';
import { masterOf } from '../../../support/repair/diagnoses.js';
import {
  clusterOf,
  hostOf,
  membersOf,
  observed,
  probedAtMs,
} from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../support/triage/diagnosis.js';
import { hostIn, type MemberHost, withLocal } from '../../../support/triage/local.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
} from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const manifest = '/etc/kubernetes/manifests/etcd.yaml';
const parked = '/etc/kubernetes/etcd.yaml.stopped';
const pod = { kind: 'kubeadm', manifest } as const;
const container = {
  runtime: 'docker',
  name: 'etcd',
  canStop: true,
  log: { kind: 'unknown', reason: '' },
} as const;

/** Each installation, with the command after which its supervisor no longer starts etcd. */
const supervisors: readonly (readonly [Installation, string])[] = [
  [{ kind: 'service', unit: 'etcd' }, 'systemctl stop etcd'],
  [pod, `mv ${manifest} ${parked}`],
  [{ kind: 'container', container }, 'docker stop etcd'],
  [{ kind: 'k3s' }, 'systemctl stop k3s'],
  [{ kind: 'rke2' }, 'systemctl stop rke2-server'],
  [{ kind: 'k0s' }, 'systemctl stop k0scontroller'],
];

const catalogue = {
  ...fatalMessages,
  ...kubeletMessages,
  ...podMessages,
  ...systemdMessages,
  ...kernelMessages,
};
/** Whatever its id, each cause gets the same command, which stands for any correction. */
const corrections = Object.entries(catalogue)
  .map(
    ([id, known]): StartCause => ({
      ...buildCause(id, known, 'a line'),
      details: { kind: 'stopped-process', pid: 7, name: id },
    }),
  )
  .filter(hasCorrection);

const badFlag: StartCause = {
  id: 'unknown-flag',
  concerns: 'configuration',
  title: '--enable-v2 was removed',
  evidence: 'a line',
  details: {
    kind: 'refused-flags',
    isPod: true,
    refused: [
      {
        spelling: '--enable-v2',
        hasBlank: false,
        problem: { kind: 'removed', since: '3.6' },
        isSuccessorSet: false,
        occurrence: {
          path: manifest,
          word: '--enable-v2',
          value: undefined,
          isQuoted: false,
          isListItem: true,
        },
      },
    ],
  },
};

interface State {
  readonly host?: Partial<MemberHost>;
  readonly etcd?: Partial<HostEtcd>;
  readonly causes?: readonly StartCause[];
}

const empty: State = { host: { stored: observed(undefined) } };
const restored = {
  path: '/var/lib/restored',
  revision: 9,
  writtenAtMs: probedAtMs,
  sign: 'restored',
} as const;

/** States in which a start does harm, or may do harm. */
const dangers: Readonly<Record<string, State>> = {
  empty,
  forced: { etcd: { forceNewClusterIn: ['/etc/default/etcd'] } },
  damaged: { causes: [staleDatabase] },
  restored: { host: { newerData: observed([restored]) } },
  misdirected: {
    ...empty,
    causes: [
      {
        id: 'ignored-directory',
        concerns: 'configuration',
        title: '',
        evidence: '',
        details: {
          kind: 'ignored-directories',
          mistakes: [{ kind: 'variable', real: 'ETCD_DATA_DIR' }],
          meant: '/data',
          hasDataInBoth: false,
        },
        leadsToData: true,
      },
    ],
  },
};

function build(
  cluster: ClusterEvidence,
  installation: Installation,
  state: State,
  ...causes: readonly StartCause[]
): ClusterEvidence {
  const host = { ...hostIn(cluster), ...hostOf({ installation, ...state.etcd }), ...state.host };
  return withStartCause(withLocal({ ...cluster, host }), ...causes, ...(state.causes ?? []));
}

/** Returns each step as the operator reads it, with its commands. */
const printSteps = (finding: Finding): readonly string[] =>
  listAdviceItems(finding).map(({ text, commands }) => [text, ...commands].map(renderPlain).join('\n'));

const printAll = (evidence: ClusterEvidence): string => judgeCluster(evidence).flatMap(printSteps).join('\n');

test('no correction precedes the stop of a member that must not start, whatever the cause and the supervisor', () => {
  let count = 0;
  for (const [installation, stop] of supervisors) {
    for (const [danger, state] of Object.entries(dangers)) {
      for (const [index, cause] of corrections.entries()) {
        const second = corrections[(index + 7) % corrections.length] ?? cause;
        const evidence = build(index % 2 ? aloneAndDown : downWithQuorum, installation, state, cause, second);
        const all = judgeCluster(evidence).map(printSteps);
        const label = `${installation.kind}, ${danger}, ${cause.id}:\n${all.flat().join('\n')}`;
        const fixing = all.filter((steps) => steps.join('\n').includes('\nkill -CONT 7'));
        for (const [first = ''] of fixing) {
          assert.ok(first.includes(stop) && !first.includes('\nkill -CONT 7'), label);
          count += 1;
        }
        const commands = all.flat().flatMap((step) => step.split('\n').slice(1));
        assert.ok(fixing.length === 0 || commands[0] === stop, label);
        assert.ok(commands.filter((command) => command === stop).length <= 1, label);
        assert.doesNotMatch(commands.join('\n'), /systemctl stop kubelet/u, label);
      }
    }
  }
  assert.ok(count > 2_000, `${count} findings`);
});

test('a member that may start, or that runs, is not stopped', () => {
  const runs: State = { host: { ...empty.host, isListening: true } };
  for (const [installation, stop] of supervisors) {
    for (const cause of corrections.filter(({ id }) => id !== 'port-in-use')) {
      const serving = clusterOf(membersOf(3));
      for (const evidence of [
        build(aloneAndDown, installation, {}, cause),
        build(aloneAndDown, installation, runs, cause),
        build(serving, installation, dangers['forced'] ?? {}, cause),
      ]) {
        assert.ok(!printAll(evidence).includes(stop), `${installation.kind}, ${cause.id}`);
      }
    }
  }
});

test('a port that another program holds does not make the member count as running', () => {
  const held = corrections.filter(({ id }) => id === 'port-in-use');
  const evidence = build(aloneAndDown, pod, { host: { ...empty.host, isListening: true } }, ...held);
  assert.ok(printAll(evidence).includes(`mv ${manifest} ${parked}`));
});

test('the steps after the stop edit the parked manifest, and the start brings it back', () => {
  const back = `mv -n ${parked} ${manifest}`;
  for (const state of [empty, dangers['restored'] ?? {}]) {
    const [finding] = judgeCluster(build(aloneAndDown, pod, state, badFlag));
    assert.ok(finding);
    const [, ...later] = printSteps(finding);
    assert.ok(later.at(-1)?.includes(back), later.join('\n'));
    assert.ok(later.join('\n').includes(`sed -i --follow-symlinks -e /--enable-v2/d ${parked}`));
    assert.ok(!later.join('\n').replace(back, '').includes(manifest), later.join('\n'));
  }
  const next = printAll(build(aloneAndDown, pod, { ...empty, etcd: { parkedManifest: parked } }));
  assert.ok(
    next.includes(`only if this cluster is new and has never had data, start the member: ${back}`),
    next,
  );
});

test('the findings about Kubernetes do not let the member start either', () => {
  const judge = (etcd: ClusterEvidence, state: StaticPodEvidence['state']) =>
    judgeKubernetes(masterOf({ etcd }, { staticPods: [{ program: 'etcd', path: manifest, state }] }))
      .filter(({ rule }) => rule === 'static-pods')
      .flatMap(printSteps);
  const invalid = judge(build(aloneAndDown, pod, empty), { kind: 'not-understood', problem: 'a tab' });
  assert.ok(invalid[0]?.includes(`\nmv ${manifest} ${parked}`), invalid.join('\n'));
  const judgeMissing = (state: State) =>
    judge(build(aloneAndDown, pod, { ...state, etcd: { parkedManifest: parked } }), {
      kind: 'missing',
      copies: [parked],
    }).join();
  assert.match(judgeMissing({}), /\nmv /u);
  assert.match(judgeMissing(empty), /^do not move it back[^\n]+$/u);
});

test('a copy of the manifest leaves the directory before the manifest is parked', () => {
  const details = {
    kind: 'manifest-copies',
    own: manifest,
    copies: [`${manifest}.bak`],
    hasSameData: true,
  } as const;
  const copy = { ...badFlag, id: 'duplicate-manifest', details } as const;
  const moves = printAll(build(aloneAndDown, pod, empty, copy)).match(/^mv (?:--backup=numbered )?\S+/gmu);
  assert.deepEqual(moves, [`mv --backup=numbered ${manifest}.bak`, `mv ${manifest}`]);
});

test('the advice about an edited file keeps the stop, and offers no correction in place', () => {
  const etcd = build(aloneAndDown, pod, empty, badFlag);
  const [finding] = judgeCluster(etcd);
  assert.ok(finding);
  const context = {
    etcd,
    kubernetes: undefined,
    part: 'etcd',
    changes: [],
    failedAtMs: probedAtMs,
    complaints: {},
  } as const;
  const common = { part: 'etcd', path: manifest, changedAtMs: probedAtMs, lines: [] } as const;
  const edit = {
    ...common,
    kind: 'manifest',
    text: '',
    restored: '',
    isRebuilt: false,
    state: 'failed',
    risks: [],
    editFault: { kind: 'wrong-line', number: 3, content: '--nmae=m1', earlier: undefined },
  } as const;
  const print = (change: Change) => printSteps(addChange(finding, change, context));
  assert.match(
    print({
      ...common,
      kind: 'file',
      isCause: true,
      fault: { kind: 'wrong-settings', unit: 'kubelet', reverseDiff: undefined },
    })[0] ?? '',
    /\nmv /u,
  );
  assert.match(print({ ...edit, doubt: 'it may be old' })[0] ?? '', /\nmv /u);
  assert.deepEqual(
    print(edit).map((step) => step.split('\n').slice(1)),
    [['etcdscope repair']],
  );
});

test('a remedy that only corrects the host stops the member first', async () => {
  const context = prepareRepair(
    diagnoseEvidence(build(aloneAndDown, { kind: 'service', unit: 'etcd' }, empty, badFlag)),
    {
      choices: noChoices,
      directory: '/repair',
      host: machineHostFiles('/nonexistent'),
      environment: {},
    },
  );
  const fix = { title: 'Fix it', steps: [{ text: 'Fix it', command: hostCommand('fix') }] };
  const { proposal } = await chooseRemedy(context, [() => fix]);
  assert.ok(proposal && 'steps' in proposal);
  assert.deepEqual(
    proposal.steps.map(({ command }) => renderPlain(command)),
    ['systemctl stop etcd', 'fix'],
  );
});

test('after the stop, the steps name the parked manifest', () => {
  const danger = { etcd: { forceNewClusterIn: [manifest] } };
  const evidence = build(downWithQuorum, pod, danger, corrections[0] ?? assert.fail());
  const { next } =
    judgeCluster(evidence).find(({ code }) => code === 'force-new-cluster-set') ?? assert.fail();
  assert.match(stepsText(next), /stop .*Remove it from \/etc\/kubernetes\/etcd\.yaml\.stopped /u);
});
