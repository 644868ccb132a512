import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { DialogModel } from '../../components/pane-model.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { closeDetails } from './bindings.js';

/** The details take the place of their dialog and have no prompt, so a plan is confirmed only while it is shown. */
export const detailsView = (
  title: string,
  lines: readonly Row[],
): DialogModel<ActionsState, ActionsEvent> => ({
  title: [span('Details', 'plain', true), span(` ─ ${title}`, 'dim')],
  tone: 'plain',
  lines,
  bindings: [closeDetails],
});
