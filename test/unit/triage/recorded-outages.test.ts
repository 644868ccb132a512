/** Judges the observations of real broken masters again. test/stress/real-hosts/README.md says how they were recorded. */

import assert from 'node:assert/strict';
import { chmod } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { formatPatch } from '../../../source/actions/plans/file-edit.js';
import { recoveryLines } from '../../../source/actions/recovery/render-guide.js';
import { findRepairAdvice } from '../../../source/actions/repair/advice.js';
import { noChoices } from '../../../source/actions/repair/choices.js';
import { chooseRemedy, prepareRepair } from '../../../source/actions/repair/choose-remedy.js';
import { nameRepairDirectory } from '../../../source/actions/repair/journal.js';
import { listChanged } from '../../../source/actions/repair/kept-files.js';
import { planRepair } from '../../../source/actions/repair/repair-plan.js';
import type { RepairPorts } from '../../../source/actions/repair/run-step.js';
import { rowText } from '../../../source/base/text/rows.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { collectGaps, type Gap, scaleTimeout } from '../../../source/host/probe-budget.js';
import { selectTabs } from '../../../source/inspector/app/layout/tabs.js';
import {
  type AppEffect,
  type AppEvent,
  type AppState,
  initialApp,
  reduceApp,
} from '../../../source/inspector/app/reduce.js';
import { selectStatus, statusRows } from '../../../source/inspector/app/screen/status-rows.js';
import type { PaneContent } from '../../../source/inspector/components/pane-model.js';
import { adjustTimeouts, runProbe } from '../../../source/inspector/effects/probe-timeouts.js';
import type { Services } from '../../../source/inspector/effects/services.js';
import { isCutOff } from '../../../source/inspector/overview/state.js';
import { overviewContent } from '../../../source/inspector/overview/view/pane.js';
import { findingsTile } from '../../../source/inspector/overview/view/tiles/findings.js';
import { step } from '../../../source/inspector/state/step.js';
import { findSelected } from '../../../source/inspector/triage/reduce.js';
import { triagePane } from '../../../source/inspector/triage/view/pane.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { commandText } from '../../../source/messages/command-text.js';
import { renderPlain } from '../../../source/messages/render.js';
import { buildKubernetesJudgement, diagnose, focusOnKubernetes } from '../../../source/triage/diagnose.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import type { KubernetesEvidence } from '../../../source/triage/evidence/kubernetes/evidence.js';
import { findKubernetes } from '../../../source/triage/evidence/observations.js';
import { judge } from '../../../source/triage/judge.js';
import { adviceJson, findingJson } from '../../../source/triage/report/finding-json.js';
import type { Examined } from '../../../source/triage/result/diagnosis.js';
import { formatChain } from '../../../source/triage/result/format-chain.js';
import { isKubernetesLink, type LinkId } from '../../../source/triage/result/links.js';
import { listRepairItems } from '../../../source/triage/result/repair-advice.js';
import { isProblem, worstSeverity } from '../../../source/triage/result/severity.js';
import { explainDiagnosis } from '../../../source/triage/rules/changes/explain.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import { assertPlanFits } from '../../support/inspector/plan-dialog.js';
import { printGuide } from '../../support/printed-plans.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { machineRules, outages } from '../../support/real-hosts/outages.js';
import { type Recording, readRecordings } from '../../support/real-hosts/recording.js';
import { countRows, printLines } from '../../support/triage/diagnosis.js';
import { test } from '../../support/untimed-test.js';

const recordings = readRecordings();

/** Returns what triage prints of `repair`, and the plan of `repair`, on a host with the recorded files. */
async function planOnFiles(t: TestContext, examined: Examined, { files }: Recording) {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({ ...files, '/bin/systemctl': '', '/bin/pkill': '' });
  await Promise.all(['systemctl', 'pkill'].map((name) => chmod(`${tree.root}/bin/${name}`, 0o755)));
  const environment = { HOME: tree.root, PATH: `${tree.root}/bin` };
  const given = { host: machineHostFiles(tree.root), environment };
  const nowMs = examined.observations.etcd.probedAtMs;
  const directory = nameRepairDirectory(environment, nowMs);
  const diagnosis = prepareRepair(examined, { ...given, choices: noChoices, directory });
  const { finding, proposal: remedy } = await chooseRemedy(diagnosis);
  const advice = await findRepairAdvice(examined, given, nowMs);
  if (remedy === undefined || !('steps' in remedy)) {
    return { advice, firstCode: finding?.code, commands: undefined };
  }
  const journal = {
    remedy,
    finding,
    choices: noChoices,
    directory,
    kept: listChanged(remedy.steps),
    step: 0,
    hasFailed: false,
    updatedAtMs: 0,
  };
  const repair = { journal, isResumed: false, steps: remedy.steps, preview: undefined };
  const plan = planRepair(repair, diagnosis, [], {} as RepairPorts);
  const { found, steps, edits } = plan;
  const commands = steps.map((step) => ('command' in step ? step.command : ''));
  return {
    advice,
    firstCode: /\[(\S+)\]$/u.exec(renderPlain(found?.[0] ?? ''))?.[1],
    plan,
    commands,
    diff: edits?.flatMap(formatPatch),
  };
}

const lateProbe = { probe: 'reading the log of etcd', hides: 'host' } as const;
/** Wide enough that no sentence is wrapped. */
const size = { columns: 2_000, rows: 200 };
const drawText = ({ lines }: PaneContent) => lines.map(({ row }) => rowText(row)).join('\n');

/** Gives the observations to the inspector's reducer, as its effects do. */
function inspect({ observations }: Examined) {
  const { etcd, gaps } = observations;
  const evidence = findKubernetes(observations) ?? assert.fail();
  const judgement = buildKubernetesJudgement(evidence, machineRules);
  const uncounted = { root: undefined, nodes: undefined, pods: undefined, isReading: false };
  const check = { kind: 'judged', ...judgement, ...uncounted, gaps: [] } as const;
  const facts = {
    contextName: '',
    source: '',
    writable: false,
    endpoints: [],
    ignoredFindings: machineRules,
  };
  const events: readonly AppEvent[] = [
    { to: 'all', event: { type: 'session-started', facts, nowMs: 0 } },
    {
      to: 'members',
      event: { type: 'probed', judge, evidence: etcd, gaps, nowMs: etcd.probedAtMs },
    },
    { to: 'triage', event: { type: 'kubernetes-checked', check } },
  ];
  return events.reduce(({ state }, event) => reduceApp(state, event), step<AppState, AppEffect>(initialApp));
}

function findFirstCode({ triage }: AppState): string | undefined {
  const first = findSelected(triage);
  return first !== undefined && isProblem(first.severity) ? first.code : undefined;
}

test('each named outage is recorded', () => {
  assert.deepEqual([...recordings.keys()].toSorted(), Object.keys(outages).toSorted());
});

test('a changed line has the documented JSON fields, and is in the plan', async (t) => {
  const recording = recordings.get('api-etcd-port') ?? assert.fail();
  const examined = explainDiagnosis(diagnose(recording.observations, machineRules));
  const reference = new JsonReference();
  const printed = findingJson(examined.headline ?? assert.fail(), noCommandFlags);
  reference.validate('Finding', JSON.parse(JSON.stringify(printed)));
  assert.deepEqual([...reference.violations], []);
  assert.deepEqual(
    reference.listUnseen().filter((field) => field.startsWith('Finding: change')),
    [],
  );
  const { diff } = await planOnFiles(t, examined, recording);
  assert.match(diff?.join('\n') ?? '', /- .*:2380\n.*\+ .*:2379$/u);
});

for (const name of ['manifest-typo', 'api-unknown-flag', 'api-etcd-port', 'scheduler-flag']) {
  test(`${name}: the dialog of the plan fits 80×24, with its diff and without shell commands`, async (t) => {
    const recording = recordings.get(name) ?? assert.fail();
    const examined = explainDiagnosis(diagnose(recording.observations, machineRules));
    const { plan = assert.fail() } = await planOnFiles(t, examined, recording);
    const text = assertPlanFits({ ...plan, planAgain: () => assert.fail() });
    assert.match(text, /^Changes to .*\n-.*Steps.*Undo/su);
    assert.doesNotMatch(text, /pkill|systemctl/u);
  });
}

for (const [name, recording] of recordings) {
  const { observations } = recording;
  const { expected, code, furtherCode, etcdVerdict } = outages[name] ?? assert.fail(name);
  const examined = diagnose(observations, machineRules);
  const { headline, ofEtcd } = examined;

  test(`${name}: the headline names the cause, with the expected code and verdict about etcd`, () => {
    const lines = printLines(examined);
    const top = headline === undefined ? lines[0] : `${headline.title} ${formatFacts(headline.evidence)}`;
    assert.match(top ?? '', new RegExp(expected || '^● .* healthy$', 'u'));
    assert.ok(countRows(lines) <= (expected === '' ? 6 : 22), lines.join('\n'));
    assert.equal(headline?.code, code);
    assert.ok(furtherCode === undefined || examined.findings.some((each) => each.code === furtherCode));
    assert.equal(worstSeverity(ofEtcd.findings), etcdVerdict);
  });

  test(`${name}: all commands and the inspector have the same first finding and the same steps`, async (t) => {
    const { advice, firstCode, commands } = await planOnFiles(t, examined, recording);
    const ofInspector = findFirstCode(inspect(examined).state);
    assert.deepEqual(
      [focusOnKubernetes(examined).headline?.code, firstCode, ofInspector],
      [code, code, code],
    );
    const printed = advice && (adviceJson(advice, noCommandFlags) as { steps?: { command: string }[] }).steps;
    assert.deepEqual(
      // `repair` accepts the exit code that the printed command ignores.
      printed?.map(({ command }) => command.replace(/ \|\| true$/u, '')),
      commands,
    );
    assert.equal(commands !== undefined, outages[name]?.hasRemedy === true);
    assert.ok(countRows(printLines(examined, { advice })) <= 22);
  });

  for (const gaps of [[], [lateProbe]]) {
    test(`${name}: the inspector shows the headline, chain and steps of triage, with ${gaps.length} gaps`, async (t) => {
      const late = diagnose({ ...observations, gaps }, machineRules);
      const { advice } = await planOnFiles(t, late, recording);
      const asked = inspect(late);
      const request = asked.effects
        .map(({ effect }) => effect)
        .findLast((each) => each.type === 'find-advice');
      assert.equal(request !== undefined, isProblem(late.headline?.severity ?? 'ok'));
      const changed =
        request &&
        explainDiagnosis({
          ...request.examined,
          observations: {
            ...request.examined.observations,
            ...(observations.changes && { changes: observations.changes }),
          },
        });
      const found = changed && (await planOnFiles(t, changed, recording)).advice;
      const { state } = reduceApp(asked.state, {
        to: 'triage',
        event: { type: 'advice-found', found, changes: observations.changes, nowMs: 0 },
      });
      const pane = drawText(triagePane.view(state.triage, size, { nowMs: 0 }));
      const overview = drawText(overviewContent(state.overview, size));
      assert.equal(findFirstCode(state), headline?.code);
      assert.ok(pane.includes(formatChain(late.chain, size.columns).map(rowText).join('\n')), pane);
      assert.ok(gaps.length === 0 || !pane.includes('host ✔'), pane);
      const ways = name === 'damaged-database' ? 'R lists the ways' : '$&';
      // A path that the finding has named is abbreviated in its steps.
      const steps = (advice === undefined ? [] : listRepairItems(advice, true)).flatMap(
        ({ text, remedy, commands }) => [
          ...renderPlain(remedy ?? text)
            .slice(1)
            .split(/\/\S+/u),
          ...(remedy === undefined
            ? commands.map((each) => commandText(each, noCommandFlags).replace(/^etcdscope recover$/u, ways))
            : ['R shows the plan']),
        ],
      );
      for (const text of [headline?.title ?? [], steps].flat()) {
        // The overview has the steps only while etcd is down.
        const isInOverview = text === headline?.title || isCutOff(state.overview);
        assert.ok(
          pane.includes(text) && (!isInOverview || overview.includes(text)),
          `${text}\n${pane}\n${overview}`,
        );
      }
    });
  }
}

for (const [name, { observations }] of recordings) {
  test(`${name}: Overview and the tab count the problems that triage does not fold`, () => {
    const examined = diagnose(observations, machineRules);
    const { state } = inspect(examined);
    const own = examined.findings.filter(
      (each) => isProblem(each.severity) && !examined.consequences.includes(each),
    );
    assert.equal(selectTabs(state).find((tab) => tab.name === 'Triage')?.count ?? 0, own.length);
    const { items } = findingsTile(state.overview, size);
    assert.equal(items.filter(({ subject }) => subject?.finding).length, own.length);
  });
}

test('the age of a change advances with each probe, without another look at the host', () => {
  const { observations } = recordings.get('api-unknown-flag') ?? assert.fail();
  const { state } = reduceApp(inspect(diagnose(observations, machineRules)).state, {
    to: 'triage',
    event: { type: 'advice-found', found: undefined, changes: observations.changes, nowMs: 0 },
  });
  const { changedAtMs = 0 } = findSelected(state.triage)?.change ?? assert.fail();
  const [nowMs, gaps] = [changedAtMs + 278_000, observations.gaps];
  const evidence = { ...observations.etcd, probedAtMs: nowMs };
  const later = reduceApp(state, {
    to: 'members',
    event: { type: 'probed', judge, evidence, gaps, nowMs },
  }).state;
  assert.match(drawText(overviewContent(later.overview, size)), /was changed, 4m38s ago/u);
});

/** From "The chain" in docs/reference/findings.md. */
const needs: Partial<Record<keyof KubernetesEvidence, readonly LinkId[]>> = {
  aliveApiServers: ['api-server'],
  hostApiServer: ['api-server'],
  kubeconfigs: ['api-server'],
  keyFaults: ['api-server'],
  webhooks: ['api-server'],
  systemLeases: ['api-server', 'controllers'],
  components: ['controllers'],
  work: ['controllers'],
  namespaces: ['controllers'],
  certificateRequests: ['controllers'],
  nodeLeases: ['essentials'],
  nodes: ['essentials'],
  pods: ['essentials'],
  workloads: ['essentials'],
  apiServices: ['essentials'],
  essentials: ['essentials'],
};

test('with any one or two observations of Kubernetes not read, no link that needs them is proven', () => {
  const { observations } = recordings.get('healthy') ?? assert.fail();
  const healthy = findKubernetes(observations) ?? assert.fail();
  const listProven = (value: KubernetesEvidence) =>
    diagnose({ ...observations, kubernetes: { known: true, value } }, machineRules)
      .chain.filter(({ state }) => state === 'proven')
      .map(({ id }) => id);
  assert.equal(listProven(healthy).length, 7);
  const fields = Object.keys(needs) as (keyof typeof needs)[];
  const unread = (field: keyof typeof needs) => {
    const isObjects = Object.hasOwn(Object(healthy[field]), 'items');
    return { [field]: isObjects ? { items: [], read: 0, total: 0, problem: 'late' } : undefined };
  };
  for (const one of fields) {
    for (const other of fields) {
      const proven = listProven({ ...healthy, ...unread(one), ...unread(other) });
      assert.deepEqual(
        needs[one]?.filter((id) => proven.includes(id)),
        [],
        `${one} and ${other}`,
      );
    }
  }
});

/** The first line of `triage` and `kube triage`, and the inspector's top line and titles. */
function listFirstLines(examined: Examined) {
  const { state } = inspect(examined);
  const connection = { kind: 'ready', endpoint: '' } as const;
  const status = selectStatus({ ...state, ui: { ...state.ui, connection } });
  const titles = [overviewContent(state.overview, size), triagePane.view(state.triage, size, { nowMs: 0 })];
  return {
    top: rowText(statusRows(status, size.columns).left),
    lines: [
      ...[examined, focusOnKubernetes(examined)].map((each) => printLines(each)[0] ?? ''),
      ...titles.map(({ title = [] }) => rowText(title)),
    ],
  };
}

test('a master with each link proven is healthy, in the commands and in the inspector', () => {
  const { observations } = recordings.get('healthy') ?? assert.fail();
  const { top, lines } = listFirstLines(diagnose(observations, machineRules));
  assert.match(top, /● etcd.* healthy.*● .* healthy/u);
  assert.deepEqual(lines.slice(0, 3), Array(3).fill('● etcd and the control plane are healthy'));
});

for (const [name, { observations }] of recordings) {
  test(`${name}: with any link unchecked, no first line says healthy`, () => {
    for (const { id } of diagnose(observations, machineRules).chain.filter(
      ({ state }) => state === 'proven',
    )) {
      const examined = diagnose(
        { ...observations, gaps: [{ probe: 'a probe', hides: id as Gap['hides'] }] },
        machineRules,
      );
      const { top, lines } = listFirstLines(examined);
      assert.doesNotMatch(lines.join('\n'), /\bhealthy/u, id);
      assert.doesNotMatch(
        top,
        isKubernetesLink(id) ? /(?:Kubernetes|plane):? healthy/u : /etcd:? healthy/u,
        id,
      );
      if (examined.headline === undefined) {
        assert.match(printLines(examined).join(' '), /partly checked.*a probe did not finish/u);
      }
    }
  });
}

test('with a fault inside its grace period, no first line says healthy or that no fault was found', () => {
  const { observations } = recordings.get('healthy') ?? assert.fail();
  const healthy = findKubernetes(observations) ?? assert.fail();
  const sinceMs = healthy.probedAtMs - 40_000;
  const condition = (type: string) => ({ type, status: 'False', reason: '', message: '', sinceMs });
  const only = <T>(item: T) => ({ items: [item], read: 1, total: 1, problem: undefined });
  const service = { namespace: 'kube-system', name: 'metrics-server', port: 443 };
  const request = { signer: 'kubernetes.io/kubelet-serving', requester: 'w1', approvedAtMs: undefined };
  const node = { name: 'w1', createdAtMs: 0, isMaster: false, conditions: [condition('Ready')] };
  const faults = [
    { nodes: { ...healthy.nodes, items: [...healthy.nodes.items, node] } },
    { apiServices: only({ name: 'v1.m', service, caBundle: undefined, available: condition('Available') }) },
    { certificateRequests: only({ ...request, name: 'csr-1', createdAtMs: sinceMs }) },
  ];
  for (const fault of faults) {
    for (const gaps of [[], [{ probe: 'a probe', hides: 'host' }] as const]) {
      const kubernetes = { known: true, value: { ...healthy, ...fault } } as const;
      const examined = diagnose({ ...observations, kubernetes, gaps }, machineRules);
      const { top, lines } = listFirstLines(examined);
      const context = Object.keys(fault).join();
      assert.equal(examined.headline, undefined, context);
      assert.doesNotMatch(lines.join('\n'), /\bhealthy|no fault/u, context);
      assert.doesNotMatch(top, /(?:Kubernetes|plane):? healthy/u, context);
      assert.equal(lines[2], lines[0], 'the Overview has the first line of triage');
    }
  }
});

test('away from the masters, only etcd is called healthy', () => {
  const { observations } = recordings.get('healthy') ?? assert.fail();
  const value = {
    ...(findKubernetes(observations) ?? assert.fail()),
    host: undefined,
    hostApiServer: undefined,
  };
  const examined = diagnose({ ...observations, kubernetes: { known: true, value } }, machineRules);
  assert.equal(printLines(examined)[0], '● etcd is healthy');
});

test('triage prints no command to type while repair would refuse the evidence as incomplete', async (t) => {
  const recording = recordings.get('etcd-manifest-moved') ?? assert.fail();
  const gaps = [{ probe: 'the search for a second cluster', hides: 'member' }] as const;
  const examined = diagnose({ ...recording.observations, gaps }, machineRules);
  const { advice } = await planOnFiles(t, examined, recording);
  const text = printLines(examined, { advice }).join('\n');
  assert.match(text, /diagnosis is incomplete.*etcdscope repair/su);
  assert.doesNotMatch(text, /mv -n|systemctl/u);
});

test('the inspector has longer timeouts from an unexplained gap on, until the host is healthy', async () => {
  const services = {} as Services;
  const timeoutAfter = async (name: string, gaps: Examined['observations']['gaps']) => {
    const { observations } = recordings.get(name) ?? assert.fail();
    adjustTimeouts(services, diagnose({ ...observations, gaps }, machineRules));
    return (await collectGaps(() => runProbe(services, async () => scaleTimeout(2_000)), 1)).value.value;
  };
  assert.equal(await timeoutAfter('damaged-database', [lateProbe]), 2_000, 'the cause is known');
  assert.equal(await timeoutAfter('healthy', [lateProbe]), 6_000);
  assert.equal(await timeoutAfter('damaged-database', []), 6_000);
  assert.equal(await timeoutAfter('healthy', []), 2_000);
});

test('the recovery guide of the inspector has the choices of repair', async (t) => {
  const recording = recordings.get('damaged-database') ?? assert.fail();
  const examined = diagnose(recording.observations, machineRules);
  const { advice: found } = await planOnFiles(t, examined, recording);
  const advised = reduceApp(inspect(examined).state, {
    to: 'triage',
    event: { type: 'advice-found', found, nowMs: 0 },
  });
  const effect = reduceApp(advised.state, { to: 'actions', event: { type: 'show-recovery' } }).effects[0]
    ?.effect;
  assert.ok(effect?.type === 'describe-recovery');
  const text = recoveryLines(printGuide(effect.evidence, noCommandFlags, effect.advice)).join('\n');
  assert.match(text, /^# etcdscope repair --new-cluster$/mu);
  assert.doesNotMatch(text, /etcdscope rescue/u);
});
