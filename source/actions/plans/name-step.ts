import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { PlanStep } from './plan.js';

/** Names a step in two or three words. Safe text. */
export function nameStep(step: PlanStep): string {
  switch (step.kind) {
    case 'save-snapshot':
      return 'snapshot';
    case 'change-access':
      return step.action.replace('-', ' ');
    case 'test-write':
      return 'test write';
    case 'load-test':
      return 'load test';
    case 'compact':
      return `compact at ${formatNumber(step.revision)}`;
    case 'defragment':
      return `defragment ${step.member.name}`;
    case 'move-leader':
      return `leadership to ${step.to.name}`;
    case 'copy-keys':
      return 'copy';
    case 'change-keys':
      return step.change;
    case 'replace-data':
      return 'new data directory';
    case 'request':
      return step.action.replace('-', ' ');
    case 'restore-keys':
      return `restore ${formatCount(step.keys.length, 'key')}`;
    case 'write':
      return step.value === undefined ? 'delete' : 'put';
    case 'disarm':
      return step.member === undefined ? `disarm ${step.alarm}` : `${step.alarm} of ${step.member.name}`;
    case 'compare-data':
      return 'compare the data';
    case 'remove-member':
      return `remove ${step.member.name}`;
    case 'promote-member':
      return `promote ${safeText(step.member.name)}`;
    case 'add-member':
      return `add ${safeText(step.member.name)}`;
    case 'update-member':
      return `URL of ${step.member.name}`;
    case 'await-member':
      return `wait for ${safeText(step.member.name)}`;
  }
}
