import type { SubjectAction } from './action.js';

export const findingActions: readonly SubjectAction[] = [];
