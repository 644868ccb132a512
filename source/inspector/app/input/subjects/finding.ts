import { canRepairHost } from '../../../../triage/evidence/host/own-member.js';
import { findHostLog, findObjectsView, findTableCommand } from '../../../../triage/result/finding-targets.js';
import { chooseRepair } from '../../../components/finding-shortcuts.js';
import type { Intent } from '../../../state/intent.js';
import { explainNoPlan } from '../../../state/session.js';
import { selectContext } from '../../../triage/advice.js';
import { domainEvent } from '../../reduce.js';
import { type Selection, type SubjectAction, send } from './action.js';

/** On a member's host, `R` also works on the other rows of a diagnosis, because a repair chooses its finding itself. */
export const isOfDiagnosis = ({ app: { triage }, pane, subject }: Selection): boolean =>
  subject.finding !== undefined ||
  ((pane === 'triage' || pane === 'overview') &&
    triage.evidence !== undefined &&
    canRepairHost(triage.evidence));

const findRepair = ({ app, subject }: Selection) => chooseRepair(selectContext(app.triage), subject.finding);

const findLog = ({ app: { triage }, subject: { finding } }: Selection) =>
  finding && triage.evidence && findHostLog(finding, triage.evidence, triage.kubernetes);

function listTableIntents({ app, subject: { finding } }: Selection): readonly Intent[] {
  const { kubernetes } = app.triage;
  const command = finding && findTableCommand(finding, kubernetes);
  const request = command && findObjectsView(command);
  return request === undefined || kubernetes.kind !== 'judged' || kubernetes.root === undefined
    ? []
    : [{ ...request, type: 'show-objects', root: kubernetes.root, argument: request.namespace }];
}

export const findingActions: readonly SubjectAction[] = [
  {
    keys: ['R'],
    action: 'selected.repair',
    description: 'show the plan that repairs the first problem on this host, or the action for the finding',
    hint: (selection) => findRepair(selection) && 'repair',
    changes: 'cluster',
    target: 'diagnosis',
    disabled: ({ app }) => explainNoPlan(app.actions),
    run: (selection) => [
      domainEvent('actions', { type: 'repair-wanted', command: findRepair(selection) ?? 'repair' }),
    ],
  },
  {
    keys: ['l', 'L'],
    action: 'selected.host-log',
    description: 'follow the log of the program that fails on this host',
    hint: 'log',
    disabled: (selection) =>
      findLog(selection) === undefined ? 'This host has no log about the selection.' : undefined,
    run(selection) {
      const log = findLog(selection);
      return log === undefined ? [] : [domainEvent('objects', { type: 'host-log-wanted', log })];
    },
  },
  {
    keys: ['o'],
    action: 'selected.list-objects',
    needs: 'registry',
    description: 'list the objects that the finding points to, such as events',
    hint: 'objects',
    disabled: (selection) =>
      listTableIntents(selection).length === 0 ? 'The selection points to no list of objects.' : undefined,
    run: (selection) => send(...listTableIntents(selection)),
  },
];
