/** The nodes, pods and workloads of Kubernetes, with the unhealthy objects. */

import { fitMiddle } from '../../../base/text/cells.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { span } from '../../../base/text/rows.js';
import type { Census, JudgedKubernetes } from '../../../triage/kubernetes/check.js';
import { columnWidth } from '../../components/table.js';
import type { Intent } from '../../state/intent.js';
import { isCutOff, type OverviewState } from '../state.js';
import {
  createSummary,
  type Item,
  type Link,
  markStale,
  rankWrong,
  type Section,
  type Statement,
} from './item.js';

type ShowObjects = Extract<Intent, { type: 'show-objects' }> & { readonly kind: 'nodes' | 'pods' };

/** An unhealthy object. Its texts are safe. */
interface Listed {
  readonly name: string;
  readonly status: string;
  readonly severity?: 'critical' | 'warning' | undefined;
  readonly target: Pick<ShowObjects, 'argument' | 'selected'>;
}

export function objectSections(state: OverviewState, width: number): readonly Section[] {
  const check = state.kubernetes;
  if (check.kind !== 'judged' || check.root === undefined) {
    return [];
  }
  const rooted = { ...check, root: check.root };
  const nodes = (check.nodes?.worst ?? []).map(({ name, status }) => ({
    name,
    status,
    target: { argument: name },
  }));
  const pods = (check.pods?.worst ?? []).map(({ key, namespace, name, status, severity, restarts }) => ({
    severity,
    name: `${namespace}/${name}`,
    status: restarts === 0 ? status : `${status}, ${formatCount(restarts, 'restart')}`,
    target: { argument: namespace, selected: key },
  }));
  return [
    { label: 'Nodes', items: kindItems('nodes', nodes, rooted, isCutOff(state), width) },
    { label: 'Pods', items: kindItems('pods', pods, rooted, isCutOff(state), width) },
    { label: 'Workloads', items: workloadItems(check, isCutOff(state), width) },
  ];
}

const linkToTail = (namespace?: string): Link => ({
  hint: 'tail pods',
  intents: [{ type: 'tail-pods', ...(namespace === undefined ? {} : { namespace }) }],
});

/** Shown only if some lack pods or were not read. The row of the pods speaks for the others. */
function workloadItems(check: JudgedKubernetes, isStale: boolean, width: number): readonly Item[] {
  const { workloads, findings, evidence } = check;
  if (workloads === undefined || (workloads.unhealthy === 0 && workloads.problem === undefined)) {
    return [];
  }
  const { unhealthy, total, problem, worst } = workloads;
  const lack = `${formatNumber(unhealthy)} of ${formatNumber(total)} ${unhealthy === 1 ? 'lacks' : 'lack'} pods`;
  const summary = markFrozen(
    unhealthy === 0
      ? { severity: 'unknown', text: `unknown: ${problem}` }
      : { severity: 'warning', text: problem === undefined ? lack : `${lack}; ${problem}` },
    findings,
  );
  const listed = worst.map(({ kind, namespace, name, status }) => ({
    key: `${kind} ${namespace}/${name}`,
    name: `${namespace}/${name}`,
    status,
    link: linkToTail(namespace),
  }));
  return [
    createSummary(
      'workloads',
      isStale ? markStale(summary, evidence.probedAtMs) : summary,
      width,
      linkToTail(),
    ),
    ...listItems(listed, isStale, width),
  ];
}

/** `1 node and 2 pods unhealthy`; undefined if none is known to be. */
export function countUnhealthy(state: OverviewState): string | undefined {
  const { nodes, pods, workloads } =
    state.kubernetes.kind === 'judged' && !isCutOff(state) ? state.kubernetes : {};
  const parts = [
    ...(nodes?.unhealthy ? [formatCount(nodes.unhealthy, 'node')] : []),
    ...(pods?.unhealthy ? [formatCount(pods.unhealthy, 'pod')] : []),
    ...(workloads?.unhealthy ? [formatCount(workloads.unhealthy, 'workload')] : []),
  ];
  return parts.length === 0 ? undefined : `${formatList(parts)} unhealthy`;
}

function kindItems(
  kind: ShowObjects['kind'],
  listed: readonly Listed[],
  { root, evidence, findings, [kind]: census }: JudgedKubernetes & { readonly root: string },
  isStale: boolean,
  width: number,
): readonly Item[] {
  const show = { type: 'show-objects', root, kind, argument: '' } as const;
  const summary = markFrozen(summarizeCensus(kind, census), findings);
  const link = { hint: kind, intents: [{ ...show, onlyUnhealthy: kind === 'pods' && listed.length > 0 }] };
  const linked = listed.map(({ target, ...each }) => ({
    ...each,
    key: `${kind} ${each.name}`,
    link: { hint: 'show it', intents: [{ ...show, ...target }] },
  }));
  return [
    createSummary(kind, isStale ? markStale(summary, evidence.probedAtMs) : summary, width, link),
    ...listItems(linked, isStale, width),
  ];
}

function listItems(
  listed: readonly (Omit<Listed, 'target'> & Pick<Item, 'key' | 'link'>)[],
  isStale: boolean,
  width: number,
): readonly Item[] {
  const statusWidth = columnWidth(
    listed.map(({ status }) => status),
    0,
    32,
  );
  const nameRoom = Math.max(24, width - statusWidth - 4);
  const nameWidth = columnWidth(
    listed.map(({ name }) => name),
    0,
    nameRoom,
  );
  return listed.map(({ key, name, status, severity = 'warning', link }, index) => ({
    key,
    rows: [[span(`  ${fitMiddle(name, nameWidth)}  `), span(status, isStale ? 'dim' : severity)]],
    rank: rankWrong(index),
    link,
  }));
}

/** Kubelets cannot report while the API server or etcd takes no writes, so the stored status may be out of date. */
function markFrozen(summary: Statement, findings: JudgedKubernetes['findings']): Statement {
  const isFrozen = findings.some(
    ({ rule, severity }) => severity === 'critical' && (rule === 'api-server' || rule === 'etcd'),
  );
  return isFrozen && summary.severity !== 'unknown'
    ? {
        severity: summary.severity === 'ok' ? 'unknown' : summary.severity,
        text: `last reported: ${summary.text}`,
      }
    : summary;
}

function summarizeCensus(kind: string, census: Census<unknown> | undefined): Statement {
  if (census === undefined) {
    return { severity: 'unknown', text: 'counting' };
  }
  const { total, read, unhealthy, superseded = 0, problem } = census;
  const past = superseded === 0 ? '' : `, ${formatNumber(superseded)} failed earlier`;
  const isWhole = read >= total && problem === undefined;
  const unread = `${total > read ? `${formatNumber(total - read)} ` : ''}unknown: ${problem ?? 'not read yet'}`;
  if (unhealthy > 0) {
    const text = `${formatNumber(unhealthy)} of ${formatNumber(total)} unhealthy${past}`;
    return { severity: 'warning', text: isWhole ? text : `${text}, ${unread}` };
  }
  if (!isWhole) {
    return {
      severity: 'unknown',
      text: read === 0 ? unread : `${formatNumber(read - superseded)} healthy${past}, ${unread}`,
    };
  }
  return {
    severity: 'ok',
    text:
      total === 0
        ? `no ${kind}`
        : `${formatNumber(total - superseded)} of ${formatNumber(total)} healthy${past}`,
  };
}
