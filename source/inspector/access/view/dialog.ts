/** A list of leases, or of users and roles, with facts about its selected row and a text field. */

import { listWindow } from '../../../base/text/list-window.js';
import { formatNumber, hexLease } from '../../../base/text/quantities.js';
import type { Row, Tone } from '../../../base/text/row.js';
import { cutRow, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { capitalize } from '../../../base/text/sentence.js';
import { markGone } from '../../components/list-cursor.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { createTypingHandler, type TextField, type TypingHandler } from '../../components/text-field.js';
import {
  type AccessEvent,
  type AccessList,
  type AccessState,
  listRowsMax,
  type Question,
  type Remark,
} from '../state.js';
import {
  type AccessBinding,
  findSelectedAccount,
  findSelectedLease,
  leaseBindings,
  leaveBinding,
  userBindings,
} from './bindings.js';
import { accountRow, type ListContent, leaseContent, userContent } from './content.js';

/** The lines below the list. Their number is fixed, so that the dialog does not jump when the cursor moves. */
const detailRows = 6;
const cursorColumns = 2;

const remarkTones: Readonly<Record<Remark['kind'], Tone>> = {
  planning: 'dim',
  needless: 'plain',
  refused: 'warning',
  unread: 'critical',
};

/** Only a hint: the text field takes every key. */
const enterBinding: AccessBinding = {
  keys: ['return'],
  action: 'access.enter',
  description: 'continue; a plan is shown before anything changes',
  hint: 'continue',
  run: () => [{ type: 'text-entered' }],
};

export function accessDialog(
  state: AccessState,
  size: PaneSize,
): DialogModel<AccessState, AccessEvent> | undefined {
  const { list, field, remark } = state;
  if (list === undefined) {
    return undefined;
  }
  const content = findContent(state, list, size.columns - cursorColumns);
  const remarks =
    remark && paragraph(capitalize(safeText(remark.text)), size.columns, remarkTones[remark.kind]);
  const listBindings = list.kind === 'leases' ? leaseBindings : userBindings;
  return {
    title: [
      span(list.kind === 'leases' ? 'Leases of etcd' : 'Users and roles'),
      ...(content?.title ?? []),
      ...(list.bypasses === true ? [span(' ─ '), span('bypasses Kubernetes', 'warning')] : []),
    ],
    tone: 'plain',
    lines:
      content === undefined
        ? (remarks ?? [[span('Reading …', 'dim')]])
        : contentRows(addGoneRow(content, list, size.columns - cursorColumns), list.cursor, remarks, size),
    ...(field === undefined ? {} : { prompt: describeField(field.question, field.text) }),
    bindings: field === undefined ? listBindings : [enterBinding, leaveBinding],
  };
}

function findContent(
  state: AccessState,
  { kind, content }: AccessList,
  width: number,
): ListContent | undefined {
  if (content === undefined) {
    return undefined;
  }
  return kind === 'leases'
    ? leaseContent(content, findSelectedLease(state), width, state.isFile)
    : userContent(content, findSelectedAccount(state), width);
}

function addGoneRow(content: ListContent, { cursor, gone }: AccessList, width: number): ListContent {
  if (gone === undefined) {
    return content;
  }
  const row = markGone(typeof gone === 'bigint' ? [span(hexLease(gone))] : accountRow(gone), width);
  return {
    ...content,
    length: content.length + 1,
    rowAt: (index) => (index === cursor ? row : content.rowAt(index > cursor ? index - 1 : index)),
  };
}

function contentRows(
  { heading, length, rowAt, details }: ListContent,
  cursor: number,
  remarks: readonly Row[] | undefined,
  { columns, rows }: PaneSize,
): readonly Row[] {
  // The heading and the line between the list and its details take a row each.
  const belowRows = Math.max(1, Math.min(detailRows, rows - 5));
  const { top, end } = listWindow(
    0,
    cursor,
    length,
    Math.max(1, Math.min(listRowsMax, rows - belowRows - 2)),
  );
  const listed = Array.from({ length: end - top }, (_, index) => [
    span(top + index === cursor ? '❯ ' : '  ', 'accent', true),
    ...rowAt(top + index),
  ]);
  const place = end - top < length ? `  ${formatNumber(cursor + 1)} of ${formatNumber(length)}` : '';
  const below = remarks ?? details;
  const shown = below.length > belowRows ? [...below.slice(0, belowRows - 1), [span('…', 'dim')]] : below;
  return [
    [span('  '), ...heading],
    ...listed,
    [span(place, 'dim')],
    ...Array.from({ length: belowRows }, (_, index) => shown[index] ?? []),
  ].map((row) => cutRow(row, columns));
}

function describeField(question: Question, typed: string): TextField {
  const isSecret = question.kind === 'password' || question.kind === 'root-password';
  return {
    label: labelOf(question),
    isSecret,
    text: isSecret ? '•'.repeat(Array.from(typed).length) : safeText(typed),
  };
}

function labelOf(question: Question): string {
  switch (question.kind) {
    case 'ttl':
      return 'TTL of the new lease, such as 60 or 10m:';
    case 'user-name':
      return 'Name of the new user:';
    case 'role-name':
      return 'Name of the new role:';
    case 'role-of-user':
      return `Role for ${safeText(question.user)}:`;
    case 'permission':
      return `Permission for ${safeText(question.role)}, such as readwrite /app/*:`;
    case 'root-password':
      return 'Password of root, to check that you can log in:';
    case 'password':
      if (question.first !== undefined) {
        return 'The same again:';
      }
      return `New password of ${safeText(question.user)}${question.isNew ? ', or none for a certificate' : ''}:`;
  }
}

export function findAccessTypingHandler({ field }: AccessState): TypingHandler<AccessEvent> | null {
  return field === undefined
    ? null
    : createTypingHandler<AccessEvent>(field.text, {
        onText: (text) => [{ type: 'text-typed', text }],
        onEnter: () => [{ type: 'text-entered' }],
        onLeave: () => [{ type: 'dialog-left' }],
      });
}
