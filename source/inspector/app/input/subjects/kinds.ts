import type { Selection, SubjectAction } from './action.js';
import { changeActions } from './change.js';
import { findingActions, isOfDiagnosis } from './finding.js';
import { keyActions, pathActions } from './key.js';
import { memberActions } from './member.js';
import { findObject, objectActions } from './object.js';

export interface SubjectKind {
  /** Follows "a" or "the selected". */
  readonly noun: string;
  readonly isSelected: (selection: Selection) => boolean;
  readonly actions: readonly SubjectAction[];
}

/** If a row is of several kinds, the earlier kind gets a shortcut that both have. */
export const subjectKinds: readonly SubjectKind[] = [
  { noun: 'finding', isSelected: isOfDiagnosis, actions: findingActions },
  { noun: 'change', isSelected: ({ subject }) => subject.change !== undefined, actions: changeActions },
  { noun: 'member', isSelected: ({ subject }) => subject.member !== undefined, actions: memberActions },
  {
    noun: 'pod or other object',
    isSelected: (selection) => findObject(selection) !== undefined,
    actions: objectActions,
  },
  { noun: 'key', isSelected: ({ subject }) => subject.key !== undefined, actions: keyActions },
  {
    noun: 'key or directory',
    isSelected: ({ subject }) => (subject.key ?? subject.directory) !== undefined,
    actions: pathActions,
  },
];
