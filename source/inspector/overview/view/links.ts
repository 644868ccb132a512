import type { Finding } from '../../../triage/result/finding.js';
import { isProblem } from '../../../triage/result/severity.js';
import type { Intent } from '../../state/intent.js';
import type { OverviewEvent, OverviewState } from '../state.js';

/** The action of the return key on an item. */
export interface Link {
  /** One to three words: `what to do`. */
  readonly hint: string;
  readonly intents: readonly Intent[];
  /** The key of the item that it unfolds or folds. */
  readonly unfolds?: string;
}

export const followLink = ({ intents, unfolds }: Link): OverviewEvent =>
  unfolds === undefined ? { type: 'link-followed', intents } : { type: 'item-unfolded', key: unfolds };

export const watchLink: Link = { hint: 'watch', intents: [{ type: 'focus', pane: 'watch' }] };

export const snapshotLink: Link = { hint: 'save a snapshot', intents: [{ type: 'snapshot-wanted' }] };

export const linkToDirectory = (path: string): Link => ({
  hint: 'its keys',
  intents: [
    { type: 'row-wanted', row: { path, isDirectory: true } },
    { type: 'focus', pane: 'keys' },
  ],
});

export const linkToUsage = ({ kubernetes }: OverviewState): Link => ({
  hint: 'what fills it',
  intents: [
    { type: 'focus', pane: 'keys' },
    { type: 'usage-wanted', argument: kubernetes.kind === 'judged' ? 'kind' : '' },
  ],
});

export const linkToMember = (id?: bigint): Link => ({
  hint: 'members',
  intents: [
    ...(id === undefined ? [] : [{ type: 'select-member', id } as const]),
    { type: 'focus', pane: 'members' },
  ],
});

export function linkToTriage(finding: Finding | undefined): Link {
  return {
    hint: finding !== undefined && isProblem(finding.severity) ? 'what to do' : 'all checks',
    intents: [
      { type: 'select-finding', finding },
      { type: 'focus', pane: 'triage' },
    ],
  };
}
