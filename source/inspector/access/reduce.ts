import type { AccessChange } from '../../actions/access/change.js';
import type { PlanResult } from '../../actions/plans/plan.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import { noCommandFlags } from '../../messages/command-flags.js';
import { renderText } from '../../messages/render.js';
import { followRow, moveInList } from '../components/list-cursor.js';
import { type Reduce, step } from '../state/step.js';
import { identifyAccountRow, listAccountRows } from './account-rows.js';
import { applyAnswer } from './answer.js';
import type {
  AccessEffect,
  AccessEvent,
  AccessList,
  AccessState,
  AccessStep,
  Accounts,
  LeasePage,
} from './state.js';

/** No watch reports a renewal, so the time left is read again. Users are not: each read is an entry in the Raft log. */
const leaseRefreshMs = 3_000;

export const reduceAccess: Reduce<AccessState, AccessEvent, AccessEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started': {
      const { contextName, commandFlags = noCommandFlags, file } = event.facts;
      return step({ ...state, contextName, commandFlags, isFile: file !== undefined });
    }
    case 'moment-chosen':
      return step({ ...state, isPast: event.moment !== undefined });
    case 'history-reset':
      return read(
        event.discontinuity.kind === 'broken' ? { ...state, field: undefined, remark: undefined } : state,
      );
    case 'connection-changed':
      return event.state.kind === 'ready' && state.remark?.kind === 'unread' ? read(state) : step(state);
    case 'file-changed':
      return step(state);
    case 'second-passed':
      return refreshLeases(state, event.nowMs);
    case 'list-opened':
      return read({
        ...close(state),
        list: {
          kind: event.kind,
          content: undefined,
          cursor: 0,
          isReading: false,
          bypasses: event.bypasses === true,
        },
      });
    case 'lease-wanted':
      return read({
        ...close(state),
        list: { kind: 'leases', content: undefined, cursor: 0, isReading: false, soughtKey: event.key },
      });
    case 'lease-found':
      return selectLease(state, event.id);
    case 'reload-wanted':
      return read(state);
    case 'leases-read':
      return showLeases(state, event.page);
    case 'accounts-read':
      return showAccounts(state, event.accounts);
    case 'read-failed':
      return state.list === undefined
        ? step(state)
        : step({
            ...state,
            list: { ...state.list, isReading: false },
            remark: { kind: 'unread', text: event.reason },
          });
    case 'cursor-moved':
      return moveCursor(state, event.by);
    case 'key-wanted':
      return step(
        close(state),
        [],
        [
          { type: 'focus', pane: 'keys' },
          { type: 'reveal-key', key: event.key },
        ],
      );
    case 'question-asked':
      return step({ ...state, field: { question: event.question, text: '' }, remark: undefined });
    case 'text-typed':
      return step({ ...state, field: state.field && { ...state.field, text: event.text } });
    case 'text-entered':
      return submitAnswer(state);
    case 'change-wanted':
      return plan(state, event.change);
    case 'planned':
      return showPlan(state, event.planned);
    case 'dialog-left':
      return step(
        state.field === undefined && state.remark?.kind !== 'planning'
          ? close(state)
          : { ...state, field: undefined, remark: undefined },
      );
  }
};

const close = (state: AccessState): AccessState => ({
  ...state,
  list: undefined,
  field: undefined,
  remark: undefined,
});

function read(state: AccessState): AccessStep {
  const { list, remark } = state;
  if (list === undefined) {
    return step(state);
  }
  return step(
    { ...state, list: { ...list, isReading: true }, remark: remark?.kind === 'unread' ? undefined : remark },
    [chooseRead(list)],
  );
}

function chooseRead(list: AccessList): AccessEffect {
  if (list.kind === 'users') {
    return { type: 'read-accounts' };
  }
  return list.soughtKey === undefined
    ? { type: 'read-leases', around: list.gone ?? list.content?.ids[list.cursor] }
    : { type: 'find-lease', key: list.soughtKey };
}

/** The lease counts as gone until the list has it, so that no other lease is selected in its place. */
function selectLease(state: AccessState, id: bigint | undefined): AccessStep {
  const { list } = state;
  if (list?.kind !== 'leases' || list.soughtKey === undefined) {
    return step(state);
  }
  const found = { ...list, soughtKey: undefined };
  if (id !== undefined && id !== 0n) {
    return read({ ...state, list: { ...found, gone: id } });
  }
  const text = `The key ${keyText(toBytes(list.soughtKey))} ${id === undefined ? 'does not exist now' : 'has no lease'}.`;
  return read({ ...state, list: found, remark: { kind: 'needless', text } });
}

function refreshLeases(state: AccessState, nowMs: number): AccessStep {
  const { list, remark, isFile } = state;
  const isDue =
    list?.kind === 'leases' && !list.isReading && nowMs - (list.content?.readMs ?? nowMs) >= leaseRefreshMs;
  return isDue && !isFile && remark?.kind !== 'unread' ? read(state) : step(state);
}

function showLeases(state: AccessState, content: LeasePage): AccessStep {
  const { list } = state;
  if (list?.kind !== 'leases') {
    return step(state);
  }
  const selected = list.gone ?? list.content?.ids[list.cursor];
  const before = selected === undefined ? 0 : content.ids.filter((id) => id < selected).length;
  const place = followRow(selected, before, content.ids, (id) => id);
  return readSelectedLease({ ...state, list: { ...list, content, ...place, isReading: false } });
}

function readSelectedLease(state: AccessState): AccessStep {
  const { list, remark } = state;
  if (list?.kind !== 'leases' || list.isReading || remark?.kind === 'unread') {
    return step(state);
  }
  const id = list.content?.ids[list.cursor];
  return id === undefined || list.content?.leases.has(id) === true ? step(state) : read(state);
}

function showAccounts(state: AccessState, content: Accounts): AccessStep {
  const { list } = state;
  if (list?.kind !== 'users') {
    return step(state);
  }
  const selected = list.gone ?? (list.content && listAccountRows(list.content)[list.cursor]);
  const place = followRow(selected, list.cursor, listAccountRows(content), identifyAccountRow);
  return step({ ...state, list: { ...list, content, ...place, isReading: false } });
}

function countRows({ kind, content }: AccessList): number {
  if (content === undefined) {
    return 0;
  }
  return kind === 'leases' ? content.ids.length : listAccountRows(content).length;
}

function moveCursor(state: AccessState, by: number): AccessStep {
  const { list, remark } = state;
  if (list === undefined) {
    return step(state);
  }
  const place = moveInList(list, by, countRows(list));
  const isStale = remark?.kind === 'refused' || remark?.kind === 'needless';
  return readSelectedLease({ ...state, list: { ...list, ...place }, remark: isStale ? undefined : remark });
}

function submitAnswer(state: AccessState): AccessStep {
  const { field } = state;
  if (field === undefined) {
    return step(state);
  }
  const answered = applyAnswer(field.question, field.text);
  if ('change' in answered) {
    return plan(state, answered.change);
  }
  const { question, problem } = answered;
  return step({
    ...state,
    field: question === field.question ? field : { question, text: '' },
    remark: problem === undefined ? undefined : { kind: 'refused', text: problem },
  });
}

function plan(state: AccessState, change: AccessChange): AccessStep {
  const { contextName } = state;
  return step(
    { ...state, field: undefined, remark: { kind: 'planning', text: 'checking what is safe now …' } },
    [{ type: 'plan-change', change, contextName, bypasses: state.list?.bypasses === true }],
  );
}

/** Drops a plan that the operator did not wait for. */
function showPlan(state: AccessState, planned: PlanResult): AccessStep {
  if (state.remark?.kind !== 'planning') {
    return step(state);
  }
  return planned.kind === 'plan'
    ? step({ ...state, remark: undefined }, [], [{ type: 'confirm-plan', plan: planned.plan }])
    : step({
        ...state,
        remark: {
          kind: planned.kind,
          text: `nothing was done: ${renderText(planned.reason, state.commandFlags)}`,
        },
      });
}
