import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowText } from '../../../source/base/text/rows.js';
import { listShownCommands, selectAdvice } from '../../../source/inspector/triage/advice.js';
import { listItems, selectDiagnosis } from '../../../source/inspector/triage/diagnosis.js';
import {
  findSelected,
  initialTriage,
  isOpen,
  reduceTriage,
  type TriageEvent,
  type TriageState,
} from '../../../source/inspector/triage/reduce.js';
import { triagePane } from '../../../source/inspector/triage/view/pane.js';
import { onExamined } from '../../../source/messages/typed-command.js';
import { omitObjects } from '../../../source/triage/collect/kubernetes/observe.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { judge } from '../../../source/triage/judge.js';
import type { Finding, FindingCode, RuleId } from '../../../source/triage/result/finding.js';
import type { KubernetesCheck } from '../../../source/triage/result/kubernetes-check.js';
import { buildEtcdChain } from '../../../source/triage/rules/judge-etcd.js';
import { apiServerLink } from '../../../source/triage/rules/kubernetes/links.js';
import { reportOk, reportUnknown, toFinding } from '../../../source/triage/rules/rule.js';
import { clusterOf, hostOf, membersOf } from '../../support/triage/cluster-evidence.js';
import { withLocal } from '../../support/triage/local.js';
import { addTraits } from '../../support/triage/traits.js';

const remote = clusterOf(membersOf(3));
const onHost: ClusterEvidence = withLocal({
  ...remote,
  host: { ...hostOf(), isSource: true },
});

const passed = toFinding({ id: 'quorum' }, reportOk('quorum 3/3'));
const remark = toFinding({ id: 'disk-speed' }, { ...reportOk('the disk is slow'), why: 'writes wait' });
const unknown = toFinding({ id: 'certificates' }, reportUnknown('certificates', 'no handshake'));
const problem = (code: string, severity: 'critical' | 'warning', link?: Finding['link']): Finding =>
  addTraits(
    toFinding(
      { id: code as RuleId },
      { ...reportOk(code), code: code as FindingCode, severity, commands: [onExamined('status')] },
      link,
    ),
  );

const judgeEtcd = (findings: readonly Finding[], evidence = remote): TriageEvent => ({
  type: 'cluster-judged',
  judge,
  evidence,
  findings,
  chain: buildEtcdChain(evidence, findings),
  gaps: [],
});
const check = (kubernetes: KubernetesCheck): TriageEvent => ({
  type: 'kubernetes-checked',
  check: kubernetes,
});
const judgeKubernetes = (findings: readonly Finding[], isReading = false): TriageEvent =>
  check({
    kind: 'judged',
    root: '/registry/',
    evidence: omitObjects({ host: undefined }, '', 0),
    findings,
    chain: [],
    gaps: [],
    nodes: undefined,
    pods: undefined,
    isReading,
  });

const after = (events: readonly TriageEvent[], from = initialTriage): TriageState =>
  events.reduce((state, event) => reduceTriage(state, event).state, from);
const draw = (state: TriageState) => triagePane.view(state, { columns: 80, rows: 40 }, { nowMs: 0 });
const asksRepair = (state: TriageState, event: TriageEvent): boolean =>
  reduceTriage(state, event).effects.some(({ type }) => type === 'find-advice');

test('a fault of Kubernetes is the first item, before a lesser problem of etcd', () => {
  const [risk, cause] = [problem('quota', 'warning'), problem('api', 'critical', 'api-server')];
  const effect = problem('scheduler', 'critical', 'controllers');
  const state = after([judgeEtcd([risk, unknown, passed, remark]), judgeKubernetes([cause, effect])]);
  assert.deepEqual(listItems(state), [cause, risk, effect, unknown, remark, 'passed']);
  assert.equal(findSelected(state), cause);
  assert.deepEqual([isOpen(state, cause), isOpen(state, effect)], [true, false]);
  const linked = after([{ type: 'select-finding', finding: effect }], state);
  assert.deepEqual([findSelected(linked), isOpen(linked, effect)], [effect, true]);
});

test('the title says healthy only when Kubernetes is absent, or read and healthy', () => {
  const isHealthy = (...events: readonly TriageEvent[]): boolean =>
    rowText(draw(after([judgeEtcd([passed]), ...events])).title).includes('healthy');
  assert.equal(isHealthy(), false);
  assert.equal(isHealthy(check({ kind: 'reading' })), false);
  assert.equal(isHealthy(check({ kind: 'failed', message: 'timeout', isFound: true })), false);
  assert.equal(isHealthy(judgeKubernetes([passed], true)), false);
  assert.equal(isHealthy(judgeKubernetes([problem('api', 'warning')])), false);
  assert.equal(isHealthy(judgeKubernetes([passed])), true);
  assert.equal(isHealthy(check({ kind: 'absent' })), true);
});

test('a remark is neither green nor bold', () => {
  const { lines } = draw(after([judgeEtcd([remark])]));
  const row = lines.find((line) => rowText(line.row).startsWith('• the disk is slow'))?.row;
  assert.ok(row?.every(({ tone, bold }) => tone !== 'ok' && !bold));
});

const stopped = problem('kubelet', 'critical', 'host');
const asked = after([check({ kind: 'absent' }), judgeEtcd([stopped], onHost)]);
const join = onExamined('rejoin');
const found = { finding: stopped, reason: 'choose', options: [{ text: 'join again', commands: [join] }] };
const advised = after([{ type: 'advice-found', found, nowMs: 1_000 }], asked);

test('repair is asked only about a problem of this host, after Kubernetes was examined', () => {
  const known = after([check({ kind: 'absent' })]);
  assert.equal(asksRepair(known, judgeEtcd([stopped], onHost)), true);
  assert.equal(asksRepair(known, judgeEtcd([stopped])), false);
  assert.equal(asksRepair(known, judgeEtcd([passed], onHost)), false);
  assert.equal(asksRepair(initialTriage, judgeEtcd([stopped], onHost)), false);
});

test('the advice of repair replaces the steps of the finding, and stays while it is renewed', () => {
  const again = judgeEtcd([{ ...stopped, title: 'stopped for 2 s' }], onHost);
  assert.equal(asksRepair(advised, again), false);
  assert.equal(asksRepair(advised, { type: 'second-passed', nowMs: 10_999 }), false);
  assert.equal(asksRepair(advised, { type: 'second-passed', nowMs: 11_000 }), true);
  const renewing = after([again, { type: 'second-passed', nowMs: 11_000 }], advised);
  assert.equal(asksRepair(renewing, { type: 'second-passed', nowMs: 60_000 }), false);
  const text = draw(renewing)
    .lines.map(({ row }) => rowText(row))
    .join('\n');
  assert.match(text, /Join again\n +etcdscope rejoin/u);
  assert.doesNotMatch(text, /etcdscope status/u);
  const { headline } = selectDiagnosis(renewing);
  assert.deepEqual(headline && listShownCommands(renewing, headline), [join]);
});

test('the advice for an earlier headline is dropped, although its finding remains', () => {
  const worse = judgeEtcd([problem('clock', 'critical', 'host'), stopped], onHost);
  assert.equal(asksRepair(advised, worse), true);
  assert.equal(selectAdvice(after([worse], advised)), undefined);
  const late = after([judgeEtcd([passed], onHost), { type: 'advice-found', found, nowMs: 0 }], asked);
  assert.equal(late.advice, undefined);
});

test('the command of repair is copied without the steps that it runs', () => {
  const steps = ['start', 'enable'].map((verb) => ({
    text: verb,
    command: { program: 'host', words: ['systemctl', verb, 'kubelet'] } as const,
  }));
  const remedy = { finding: stopped, title: 'Start the kubelet', steps, doubts: [] };
  const state = after([{ type: 'advice-found', found: remedy, nowMs: 0 }], asked);
  assert.deepEqual(
    listShownCommands(state, stopped).map(({ words }) => words.join(' ')),
    ['repair'],
  );
});

test('a verdict without this host neither replaces a whole verdict, nor says that no API server runs here', () => {
  const state = after([judgeEtcd([passed], onHost), judgeKubernetes([passed])]);
  assert.ok(state.kubernetes.kind === 'judged');
  const read = { items: [], read: 0, total: 0, problem: undefined };
  const evidence = {
    ...state.kubernetes.evidence,
    aliveApiServers: read,
    systemLeases: read,
    webhooks: read,
    conversions: read,
    etcd: onHost,
    isHostPending: true,
  };
  const early = {
    ...state.kubernetes,
    evidence,
    findings: [problem('scheduler', 'critical', 'controllers')],
  };
  assert.equal(selectDiagnosis(after([check(early)], state)).headline, undefined);
  assert.match(apiServerLink.prove(evidence).detail, /still being examined/u);
});
