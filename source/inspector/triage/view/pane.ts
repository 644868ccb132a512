import { isLargeRead } from '../../../base/large-read.js';
import { wrap } from '../../../base/text/cells.js';
import { byteSize, formatAge, formatCount } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { rowWidth, span, spreadRow } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { wrapCommand } from '../../../base/text/wrap-command.js';
import { comparisonCost } from '../../../triage/evidence/cluster/comparison-cost.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../../triage/evidence/cluster/responding-members.js';
import { formatFacts } from '../../../triage/evidence/facts.js';
import type { Chain } from '../../../triage/result/chain.js';
import { type Finding, findShownCode, findSign } from '../../../triage/result/finding.js';
import { listDetailLines } from '../../../triage/result/finding-details.js';
import { findFindingKey } from '../../../triage/result/finding-targets.js';
import { describeUnchecked, formatChain } from '../../../triage/result/format-chain.js';
import type { KubernetesCheck } from '../../../triage/result/kubernetes-check.js';
import { isPassed, listPassedChecks } from '../../../triage/result/passed-checks.js';
import { pastSign, summarizePast } from '../../../triage/result/recent/summarize-past.js';
import { countFindings } from '../../../triage/result/severity.js';
import { newFault, partlyChecked, summarizeUnproven } from '../../../triage/result/subject-verdict.js';
import { findNewFault, isControlPlaneProven } from '../../../triage/result/verdict.js';
import { createShortcutAdapter } from '../../components/finding-shortcuts.js';
import { markGone, withGoneRow } from '../../components/list-cursor.js';
import type { PaneContent, PaneLine, PaneModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { advise } from '../../keymap/refusal.js';
import { selectAdvice, selectContext } from '../advice.js';
import { itemKey, listFindings, listItems, listOwnFindings, selectDiagnosis } from '../diagnosis.js';
import { findSelected, hasUnaskedStore, isOpen, type TriageEvent, type TriageState } from '../reduce.js';

/** Scrolls a finding that is longer than the pane, then goes to the next finding. Up goes back the same way. */
const moveDown = (state: TriageState): readonly TriageEvent[] =>
  selectVisiblePart(state, state.room).isCutOff
    ? [{ type: 'finding-scrolled', by: 1 }]
    : [{ type: 'cursor-moved', by: 1 }];

const moveUp = ({ scrolled }: TriageState): readonly TriageEvent[] =>
  scrolled > 0 ? [{ type: 'finding-scrolled', by: -1 }] : [{ type: 'cursor-moved', by: -1 }];

/** Findings differ in height. Counts the findings that fill the pane from the cursor on, in one direction. */
function countFindingsOnPage(state: TriageState, direction: -1 | 1): number {
  const items = itemsOf(state, state.room.columns);
  const ahead = direction > 0 ? items.slice(state.cursor) : items.slice(0, state.cursor).toReversed();
  let freeRows = state.room.rows;
  const fitting = ahead.filter(({ length }) => {
    freeRows -= length;
    return freeRows >= 0;
  });
  return Math.max(1, fitting.length);
}

const explainNothingToOpen = (state: TriageState): string | undefined =>
  listItems(state).length === 0 ? 'There is no finding to open.' : undefined;

function explainNoComparison({ comparison, evidence }: TriageState): ShortcutRefusal | undefined {
  if (comparison.kind === 'running') {
    return ['The data is already being compared.', advise('escape', 'to stop it')];
  }
  const responding = evidence === undefined ? 0 : findRespondingMembers(evidence).length;
  return responding < 2
    ? ['Fewer than two members respond: there is no data to compare.', advise('D', 'to describe the object')]
    : undefined;
}

const bindings: readonly Binding<TriageState, TriageEvent>[] = [
  ...listBindings<TriageState, TriageEvent>('triage', {
    move: (by) => ({ type: 'cursor-moved', by }),
    pageSize: countFindingsOnPage,
    overrides: {
      up: { run: moveUp },
      down: { description: 'scroll a long finding, then go to the next one', run: moveDown },
      first: { description: 'to the worst finding' },
    },
  }),
  {
    keys: ['return', 'space'],
    action: 'triage.toggle',
    description:
      'show why a finding matters, its evidence and the next step, or each check that passed; or close it',
    hint: 'open/close',
    disabled: explainNothingToOpen,
    run: () => [{ type: 'finding-toggled' }],
  },
  {
    keys: ['b'],
    action: 'triage.check-store',
    description: 'turn the check of the backup store on or off; this is remembered',
    hint: (state) => (hasUnaskedStore(state) ? 'ask the store' : undefined),
    isOffered: ({ evidence }) => (evidence?.stores?.length ?? 0) > 0,
    changes: 'this-host',
    target: 'none',
    run: () => [{ type: 'store-check-toggled' }],
  },
  {
    keys: ['r'],
    action: 'triage.refresh',
    description: 'check again now',
    hint: 'check again',
    run: () => [{ type: 'check-again' }],
  },
  {
    keys: ['a'],
    action: 'triage.actions',
    description: 'go to the actions that can help, such as free space',
    hint: 'actions',
    run: () => [{ type: 'show-actions' }],
  },
  {
    keys: ['d'],
    action: 'triage.compare-data',
    description: 'compare the data of all members; the cost is shown first',
    hint: ({ comparison }) => (comparison.kind === 'offered' ? 'start' : 'compare'),
    disabled: explainNoComparison,
    run: () => [{ type: 'comparison-wanted' }],
  },
  {
    keys: ['escape'],
    action: 'triage.stop-comparing',
    description: 'stop comparing data',
    disabled: ({ comparison }) => (comparison.kind === 'none' ? 'No data is being compared.' : undefined),
    run: () => [{ type: 'comparison-left' }],
  },
];

export const triagePane: PaneModel<TriageState, TriageEvent> = {
  id: 'triage',
  name: 'Triage',
  bindings,
  subject(state) {
    const finding = findSelected(state);
    const cursor = state.isCursorMoved ? state.gone && 'gone' : 'following';
    return { cursor, finding, key: finding && findFindingKey(finding, state.kubernetes) };
  },
  footer: ['R', 'l', 'y', 'o', 'return'],
  view,
  typing: () => null,
  createResizeEvent: ({ columns, rows }) => ({ type: 'triage-resized', columns, rows }),
};

function view(state: TriageState, size: PaneSize, { nowMs }: ViewContext): PaneContent {
  const { evidence, isFile } = state;
  if (evidence === undefined) {
    return { title: [span('checking', 'dim')], lines: [] };
  }
  const cost = describeCost(state.kubernetes);
  if (isFile) {
    const file = state.salvage.length === 0 ? span('a file', 'dim') : span('a damaged file', 'warning');
    const hasVerdict =
      selectDiagnosis(state).ofKubernetes !== undefined || state.kubernetes.kind === 'reading';
    return {
      title: [file, ...(hasVerdict ? [span(' ─ ', 'dim'), ...verdictRow(state)] : [])],
      note: cost.map((text) => span(text, 'dim')),
      lines: fileLines(state, size),
    };
  }
  const checks = formatCount(listFindings(state).length, 'check');
  return {
    title: [span(`${checks} ─ `, 'dim'), ...verdictRow(state)],
    note: [span([...cost, ageText(evidence, nowMs)].join(' ─ '), 'dim')],
    lines: selectVisiblePart(state, size, nowMs).lines,
  };
}

/** Judges only the objects of Kubernetes, because a file has no members. */
function fileLines(state: TriageState, size: PaneSize): readonly PaneLine[] {
  if (state.salvage.length > 0) {
    return selectVisiblePart(state, size).lines;
  }
  const text =
    'A file has no members to judge. The objects of a Kubernetes in it are judged as of its newest data.';
  const lines = wrap(text, size.columns).map(
    (line, at): PaneLine => ({ key: `file ${at}`, row: [span(line)] }),
  );
  const room = { ...size, rows: Math.max(1, size.rows - lines.length) };
  return [...lines, ...selectVisiblePart(state, room).lines];
}

/** Draws the cost of a comparison before it starts, and its progress while it runs. */
function comparisonLines({ comparison, evidence }: TriageState, columns: number): readonly PaneLine[] {
  if (evidence === undefined || comparison.kind === 'none') {
    return [];
  }
  const text =
    comparison.kind === 'offered'
      ? `Comparing ${comparisonCost(evidence)}. Press d to start, or esc to leave it.`
      : `Comparing the data: ${comparison.at || 'querying the first member'}. Press esc to stop.`;
  return wrap(text, columns).map((line, index) => ({
    key: `comparison ${index}`,
    row: [span(`${indent}   |`, 'dim'), span(line, 'accent')],
  }));
}

function verdictRow(state: TriageState): Row {
  const { kubernetes } = state;
  const { critical, warning, unknown, ignored } = countFindings(listOwnFindings(state));
  const isReading = kubernetes.kind === 'reading' || (kubernetes.kind === 'judged' && kubernetes.isReading);
  const parts: Row[] = [
    ...(critical > 0 ? [[span(`${critical} critical`, 'critical')]] : []),
    ...(warning > 0 ? [[span(formatCount(warning, 'warning'), 'warning')]] : []),
    ...(unknown > 0 ? [[span(`${unknown} unknown`)]] : []),
    ...(kubernetes.kind === 'searching' ? [[span('still checking')]] : []),
    ...(isReading ? [[span('still reading Kubernetes')]] : []),
  ];
  const diagnosis = selectDiagnosis(state);
  const unproven =
    (findNewFault(diagnosis.findings) && newFault) ??
    summarizeUnproven(diagnosis, state.evidence) ??
    (isControlPlaneProven(diagnosis) ? undefined : partlyChecked);
  const faultless = unproven === undefined ? span('healthy', 'ok') : span(unproven.word);
  const verdict = [
    ...(parts.length === 0 ? [[faultless]] : parts),
    ...(ignored > 0 ? [[span(`${ignored} ignored`, 'dim')]] : []),
  ];
  return verdict.flatMap((part, index) => (index === 0 ? part : [span(', ', 'dim'), ...part]));
}

function describeCost(check: KubernetesCheck): readonly string[] {
  return check.kind === 'judged' &&
    !check.isReading &&
    isLargeRead({ keys: check.evidence.objectsRead, bytes: check.evidence.bytesRead })
    ? [`read ${formatCount(check.evidence.objectsRead, 'object')}, ${byteSize(check.evidence.bytesRead)}`]
    : [];
}

function ageText({ probedAtMs, durationMs }: ClusterEvidence, nowMs: number): string {
  const ageMs = Math.max(0, nowMs - probedAtMs - durationMs);
  return ageMs < 5_000 ? 'checked just now' : `checked ${formatAge(ageMs)} ago`;
}

/** Returns the lines of each item that the cursor can select. The chain and the past follow the headline, if there is one. */
function itemsOf(state: TriageState, width: number, nowMs?: number): readonly (readonly PaneLine[])[] {
  const { chain, headline, consequences } = selectDiagnosis(state);
  const context = [...chainLines(chain, width), ...pastLines(state, width, nowMs)];
  const items = listItems(state).map((item, index) => {
    const isSelected = index === state.cursor && state.gone === undefined;
    return [
      ...(index === 0 && headline === undefined ? context : []),
      ...(item === consequences[0] ? [consequencesHeading(consequences.length)] : []),
      ...(item === 'passed'
        ? passedLines(state, isSelected, width)
        : findingLines(item, state, isSelected, width)),
      ...(item === headline ? context : []),
    ];
  });
  const gone = state.gone && [
    {
      key: state.gone.key,
      row: markGone([span(indent + (findSelected(state)?.title ?? 'checks passed'))], width, 'unlisted'),
      selected: true,
    },
  ];
  return withGoneRow(items, { cursor: state.cursor, gone });
}

function chainLines(all: Chain, width: number): readonly PaneLine[] {
  const chain = all.filter(({ scope }) => scope !== 'nothing');
  const unchecked = describeUnchecked(chain);
  const rows = [
    ...formatChain(chain, width - indent.length),
    ...(unchecked === undefined ? [] : paragraph(unchecked, width - indent.length, 'dim')),
  ];
  return rows.map((row, index) => ({ key: `chain ${index}`, row: [span(indent), ...row] }));
}

function pastLines({ recent, isFile }: TriageState, width: number, nowMs?: number): readonly PaneLine[] {
  const lines =
    recent && !isFile
      ? summarizePast(recent, nowMs ?? recent.toMs, { width: width - indent.length, hint: '0 shows all' })
      : [];
  return lines.map((line, index) => ({
    key: `past ${index}`,
    row: [span(`${pastSign} `, 'dim'), span(line)],
  }));
}

const consequencesHeading = (count: number): PaneLine => ({
  key: 'consequences',
  row: [span(`${formatCount(count, 'possible consequence')} of the first problem:`, 'dim')],
});

const indent = '  ';
const detailIndent = '    ';
/** Blanks between a title and its code or rule. With a single blank, both would read as a sentence. */
const ruleGap = 3;

function findingLines(
  finding: Finding,
  state: TriageState,
  selected: boolean,
  width: number,
): readonly PaneLine[] {
  const open = isOpen(state, finding);
  const key = itemKey(state, finding);
  const { text, tone } = findSign(finding);
  const rule = [span(findShownCode(finding) ?? finding.rule, 'dim')];
  const titleText =
    finding.severity === 'unknown' && !open
      ? `${finding.title}: ${formatFacts(finding.evidence)}`
      : finding.title;
  const titleLines = wrap(titleText, Math.max(10, width - indent.length - rowWidth(rule) - ruleGap));
  const title = titleLines.map((line, index): PaneLine => {
    const first = index === 0;
    const row = [
      span(first ? `${text} ` : indent, tone),
      span(line, tone, first && finding.severity !== 'ok'),
    ];
    return {
      key: `${key} title ${index}`,
      row: first ? spreadRow(row, rule, width) : row,
      selected: selected && first,
    };
  });
  return open ? [...title, ...detailLines(finding, key, state, selected, width)] : title;
}

function detailLines(
  finding: Finding,
  key: string,
  state: TriageState,
  selected: boolean,
  width: number,
): readonly PaneLine[] {
  const details = listDetailLines(finding, width - indent.length, state.commandFlags, {
    advice: selectAdvice(state),
    isBrief: true,
    adaptItem: createShortcutAdapter(selectContext(state), finding),
  });
  const commands = details.filter(({ isCommand }) => isCommand);
  // A shortcut acts on the selected finding.
  const shortcutTone = selected ? 'accent' : 'dim';
  // Selecting a command with the mouse would include the blanks and borders next to it.
  const copyHint = `c copies ${commands.length === 1 ? 'this command' : 'these commands'}`;
  const rows: readonly Row[] = [
    ...details.flatMap(({ prefix, text, isCommand, isPasted, isShortcut }) =>
      (isCommand ? wrapCommand(text, Math.max(10, width - indent.length - prefix.length)) : [text]).map(
        (line) =>
          isPasted
            ? [span(line, 'accent')]
            : [span(indent + prefix, 'dim'), span(line, isShortcut && shortcutTone)],
      ),
    ),
    ...(commands.length === 0 ? [] : [[span(`       ${copyHint}`, 'dim')]]),
  ];
  return rows.map((row, index) => ({ key: `${key} ${index}`, row }));
}

/** Draws the checks that passed: a line for each subject, or for each check if the operator opened them. */
function passedLines(state: TriageState, selected: boolean, width: number): readonly PaneLine[] {
  const passed = listFindings(state).filter(isPassed);
  const { text, tone } = severitySign('ok');
  const title = [span(`${text} `, tone), span(`${formatCount(passed.length, 'check')} passed`)];
  const list = listPassedChecks(passed, width - detailIndent.length, isOpen(state, 'passed'));
  return [
    { key: 'passed', row: title, selected },
    ...list.map((line, index) => ({
      key: `passed ${index}`,
      row: [span(detailIndent + line.subject, 'dim'), span(line.text)],
    })),
  ];
}

interface VisiblePart {
  readonly lines: readonly PaneLine[];
  /** True if the selected finding continues below the pane. */
  readonly isCutOff: boolean;
}

/**
 * Returns the lines around the selected finding. If there are earlier findings, they get the first third of
 * the room, unless the selected finding needs it.
 */
function selectVisiblePart(state: TriageState, { columns, rows }: PaneSize, nowMs?: number): VisiblePart {
  const above = comparisonLines(state, columns);
  const room = Math.max(1, rows - above.length);
  const items = itemsOf(state, columns, nowMs);
  const lines = items.flat();
  const selected = items.slice(0, state.cursor).flat().length;
  const selectedEnd = selected + (items[state.cursor]?.length ?? 0);
  const atFirst = Math.max(0, selected - Math.floor(room / 3), Math.min(selected, selectedEnd - room));
  const top = Math.min(Math.max(0, lines.length - room), atFirst + state.scrolled);
  // The cursor stays in sight while the title of its finding is scrolled away.
  const isScrolledAway = lines.slice(0, top).some((line) => line.selected === true);
  const shown = lines
    .slice(top, top + room)
    .map((line, at) => (at === 0 && isScrolledAway ? { ...line, selected: true } : line));
  return { lines: [...above, ...shown], isCutOff: selectedEnd > top + room };
}
