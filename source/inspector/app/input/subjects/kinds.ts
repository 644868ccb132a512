import type { PaneId } from '../../../state/intent.js';
import type { Selection, SubjectAction } from './action.js';
import { changeActions } from './change.js';
import { findingActions, isOfDiagnosis } from './finding.js';
import { keyActions, pathActions } from './key.js';
import { memberActions } from './member.js';
import { findObject, objectActions } from './object.js';

export interface SubjectKind {
  /** Follows "a" or "the selected". */
  readonly noun: string;
  /** True for a pane in which a row can be of this kind. */
  readonly isIn: (pane: PaneId) => boolean;
  readonly isSelected: (selection: Selection) => boolean;
  readonly actions: readonly SubjectAction[];
}

const hasKeys = (pane: PaneId): boolean => pane !== 'members' && pane !== 'actions';

/** If a row is of several kinds, the earlier kind gets a shortcut that both have. */
export const subjectKinds: readonly SubjectKind[] = [
  {
    noun: 'finding',
    isIn: (pane) => pane === 'overview' || pane === 'triage',
    isSelected: isOfDiagnosis,
    actions: findingActions,
  },
  {
    noun: 'change',
    isIn: (pane) => pane === 'overview' || pane === 'watch',
    isSelected: ({ subject }) => subject.change !== undefined,
    actions: changeActions,
  },
  {
    noun: 'member',
    isIn: (pane) => pane === 'overview' || pane === 'members',
    isSelected: ({ subject }) => subject.member !== undefined,
    actions: memberActions,
  },
  {
    noun: 'pod or other object',
    isIn: hasKeys,
    isSelected: (selection) => findObject(selection) !== undefined,
    actions: objectActions,
  },
  { noun: 'key', isIn: hasKeys, isSelected: ({ subject }) => subject.key !== undefined, actions: keyActions },
  {
    noun: 'key or directory',
    isIn: hasKeys,
    isSelected: ({ subject }) => (subject.key ?? subject.directory) !== undefined,
    actions: pathActions,
  },
];
