/** The nodes, pods and workloads of Kubernetes, with the unhealthy objects. */

import { cellWidth, fitMiddle } from '../../../../base/text/cells.js';
import { formatList } from '../../../../base/text/format-list.js';
import { formatCount, formatNumber } from '../../../../base/text/quantities.js';
import type { Row } from '../../../../base/text/row.js';
import { fitRow, rowWidth, span } from '../../../../base/text/rows.js';
import { severitySign } from '../../../../base/text/severity-sign.js';
import type { Census } from '../../../../triage/evidence/kubernetes/census.js';
import type { JudgedKubernetes } from '../../../../triage/result/kubernetes-check.js';
import { isKubernetesFound } from '../../../../triage/result/kubernetes-check.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { columnWidth } from '../../../components/table.js';
import type { Intent } from '../../../state/intent.js';
import { isCutOff, type OverviewState } from '../../state.js';
import { gaugeRow } from '../graph.js';
import { type Link, linkToTriage } from '../links.js';
import { type Item, type Statement, type Tile, unknownTile } from '../tile.js';

/** An unhealthy object, or the pods of a workload. */
interface Listed extends Omit<Item, 'rows'> {
  readonly name: string;
  readonly status: string;
  /** Is left out of a narrow tile. */
  readonly detail?: string;
  readonly severity?: 'critical' | 'warning';
}

/** The tile is shown from the start, before Kubernetes is found. */
const hasPodsTile = (check: OverviewState['kubernetes']): boolean =>
  check.kind === 'searching' || isKubernetesFound(check);

/** Undefined for a cluster without Kubernetes. */
export function podsTile({ kubernetes: check }: OverviewState, room: ScreenRoom): Tile | undefined {
  if (!hasPodsTile(check)) {
    return undefined;
  }
  if (check.kind !== 'judged' || check.root === undefined) {
    const text = check.kind === 'searching' ? 'checking' : check.kind === 'reading' ? 'counting' : 'unknown';
    return unknownTile({ name: 'Pods', link: linkToTriage(undefined) }, text);
  }
  const { root, findings } = check;
  const links = {
    pods: linkToObjects('pods', {
      root,
      kind: 'pods',
      argument: '',
      onlyUnhealthy: Boolean(check.pods?.unhealthy),
    }),
    nodes: linkToObjects('nodes', { root, kind: 'nodes', argument: '' }),
    workloads: linkToTail(),
  };
  const summarize = (kind: keyof typeof links) => markFrozen(summarizeCensus(kind, check[kind]), findings);
  const listed = listUnhealthy(check, root, room.rows);
  const totals = (['nodes', 'workloads', 'pods'] as const)
    .filter((kind) => kind !== 'workloads' || check.workloads?.total || check.workloads?.problem)
    .slice(0, Math.max(0, room.rows - listed.length))
    .map((kind) => ({
      key: kind,
      rows: [totalRow(kind, summarize(kind), check[kind], room.columns)],
      link: links[kind],
    }));
  return {
    name: 'Pods',
    summary: summarize('pods'),
    link: links.pods,
    items: [...drawListed(listed, room.columns), ...totals],
  };
}

const linkToObjects = (
  hint: string,
  target: Omit<Extract<Intent, { type: 'show-objects' }>, 'type'>,
): Link => ({
  hint,
  intents: [{ type: 'show-objects', ...target }],
});

const linkToTail = (namespace?: string): Link => ({
  hint: 'their pods',
  intents: [{ type: 'tail-pods', namespaces: namespace === undefined ? [] : [namespace] }],
});

/** The kinds share the first `rows`, so that many nodes do not crowd out the pods. A workload that has its pods comes last. */
function listUnhealthy(
  { nodes, pods, workloads }: JudgedKubernetes,
  root: string,
  rows: number,
): readonly Listed[] {
  const listWorkloads = (lacksPods: boolean): readonly Listed[] =>
    (workloads?.worst ?? [])
      .filter((each) => each.lacksPods === lacksPods)
      .map(({ kind, namespace, name, status }) => ({
        key: `${kind} ${namespace}/${name}`,
        subject: { root, key: `${root}${kind.toLowerCase()}s/${namespace}/${name}` },
        name: `${namespace}/${name}`,
        status,
        link: linkToTail(namespace),
      }));
  const lists: readonly (readonly Listed[])[] = [
    (nodes?.worst ?? []).map(({ name, status }) => ({
      key: `node ${name}`,
      subject: { root, key: `${root}minions/${name}` },
      name: `node ${name}`,
      status,
      link: linkToObjects('show it', { root, kind: 'nodes', argument: name }),
    })),
    (pods?.worst ?? []).map(({ key, namespace, name, status, severity, restarts, group }) => ({
      key: group?.id ?? key,
      subject: { root, key },
      name: `${namespace}/${group === undefined ? name : `${group.workload} ×${formatNumber(group.pods)}`}`,
      status,
      severity,
      detail: restarts === 0 ? '' : `, ${group ? 'up to ' : ''}${formatCount(restarts, 'restart')}`,
      link: linkToObjects('show it', { root, kind: 'pods', argument: namespace, selected: key }),
    })),
    listWorkloads(true),
  ].filter((list) => list.length > 0);
  const share = lists.flat().length <= rows ? rows : Math.floor(rows / lists.length);
  return [
    ...lists.flatMap((list) => list.slice(0, share)),
    ...lists.flatMap((list) => list.slice(share)),
    ...listWorkloads(false),
  ];
}

/** A namespace gives way before the name does. */
const shortenName = (name: string, width: number): string =>
  cellWidth(name) > width ? name.slice(name.indexOf('/') + 1) : name;

function drawListed(listed: readonly Listed[], width: number): readonly Item[] {
  const statusWidth = columnWidth(
    listed.map(({ status }) => status),
    0,
    Math.max(16, Math.floor(width / 3)),
  );
  const nameMax = Math.min(Math.floor(width * 0.55), width - statusWidth - 3);
  const nameWidth = columnWidth(
    listed.map(({ name }) => `${shortenName(name, nameMax)} `),
    Math.min(nameMax, totalWidth - 3),
    nameMax,
  );
  return listed.map(({ name, status, detail = '', severity = 'warning', ...item }) => {
    const row = [
      span(`${severitySign(severity).text} `, severity),
      span(`${fitMiddle(shortenName(name, nameMax), nameWidth)} `),
      span(status, severity),
    ];
    return { ...item, rows: [rowWidth(row) + detail.length <= width ? [...row, span(detail, 'dim')] : row] };
  });
}

/** The cells before the gauge of a kind. */
const totalWidth = 37;

function totalRow(
  kind: string,
  { severity, text }: Required<Statement>,
  census: Census<unknown> | undefined,
  width: number,
): Row {
  const sign = severitySign(severity);
  const row = [span(`${sign.text} `, sign.tone), span(kind.padEnd(10)), span(text, 'dim')];
  if (!census?.total || severity === 'unknown' || rowWidth(row) >= totalWidth || width < totalWidth + 8) {
    return row;
  }
  const { read, unhealthy, superseded = 0, total } = census;
  const gauge = gaugeRow(
    [
      [unhealthy / total, 'warning'],
      [(read - unhealthy - superseded) / total, 'ok'],
    ],
    width - totalWidth,
  );
  return [...fitRow(row, totalWidth), ...gauge];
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

/** Kubelets cannot report while the API server or etcd takes no writes, so the stored status may be out of date. */
function markFrozen(
  summary: Required<Statement>,
  findings: JudgedKubernetes['findings'],
): Required<Statement> {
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

function summarizeCensus(kind: string, census: Census<unknown> | undefined): Required<Statement> {
  if (census === undefined) {
    return { severity: 'unknown', text: 'counting' };
  }
  const { total, read, unhealthy, superseded = 0, starting = 0, problem } = census;
  const good = kind === 'workloads' ? 'ready' : 'healthy';
  const past = superseded === 0 ? '' : `, ${formatNumber(superseded)} failed earlier`;
  const isWhole = read >= total && problem === undefined;
  const unread = `${total > read ? `${formatNumber(total - read)} ` : ''}unknown: ${problem ?? 'not read yet'}`;
  if (unhealthy > 0) {
    const [count, word] = kind === 'workloads' ? [read - unhealthy, good] : [unhealthy, 'unhealthy'];
    const text = `${formatNumber(count)} of ${formatNumber(total)} ${word}${past}`;
    return { severity: 'warning', text: isWhole ? text : `${text}, ${unread}` };
  }
  if (!isWhole) {
    return {
      severity: 'unknown',
      text: read === 0 ? unread : `${formatNumber(read - superseded - starting)} ${good}${past}, ${unread}`,
    };
  }
  const fresh = starting === 0 ? '' : `, ${formatNumber(starting)} starting`;
  const text = `${formatNumber(total - superseded - starting)} of ${formatNumber(total)} ${good}${fresh}${past}`;
  return { severity: 'ok', text: total === 0 ? `no ${kind}` : text };
}
