/** No list of names recognizes every secret, so output that nobody reads before the change has no values. */

import { nameEdited } from '../../actions/plans/file-edit.js';
import type { MaintenancePlan } from '../../actions/plans/plan.js';
import { formatList } from '../../base/text/format-list.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { type Finding, listSteps } from '../../triage/result/finding.js';
import type { Invocation } from '../shared/command.js';

/** True if the operator has asked for values, or reads them at a prompt or in a dry run. */
export function mayShowValues({ flags, io }: Invocation): boolean {
  if (flags.has('show-secrets') || flags.has('dry-run')) {
    return true;
  }
  const isConfirmed = flags.has('yes') || flags.has('confirm');
  return !isConfirmed && (io.stdin.isTTY === true || io.screen !== undefined);
}

/** Returns the plan as this command may print it. The keys, the sizes of their values and the names of files always stay. */
export function gateValues(plan: MaintenancePlan, invocation: Invocation): MaintenancePlan {
  const { action, preview = [], sameAs, edits = [] } = plan;
  if (mayShowValues(invocation) || (edits.length === 0 && !preview.some(({ isValue }) => isValue))) {
    return plan;
  }
  const hidden = edits.length === 0 ? 'values' : `the lines of ${formatList(edits.map(nameEdited))}`;
  return {
    ...plan,
    // The command of a deletion is the only one that is known to lack the value.
    sameAs: action === 'delete' ? sameAs : [],
    preview: [
      ...preview.filter(({ isValue }) => !isValue),
      { lines: [`${hidden} are not printed; --dry-run shows them before a change`] },
    ],
    ...(edits.length > 0 && { edits: [], instead: undefined }),
  };
}

/** Returns the finding as a command that changes something may print it. */
export function gateFileLines(finding: Finding, invocation: Invocation): Finding {
  const { change } = finding;
  if (change === undefined || mayShowValues(invocation)) {
    return finding;
  }
  // The correction quotes the wrong line.
  const next = listSteps(finding.next).map((step) =>
    step === change.correction?.text ? message`correct the file, as ${onExamined('triage')} shows` : step,
  );
  return { ...finding, next, change: { ...change, lines: [], correction: undefined } };
}
