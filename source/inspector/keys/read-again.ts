import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { step } from '../state/step.js';
import type { KeysStep } from './cursor.js';
import { reloadTree } from './directories.js';
import { repeatUsage } from './reduce-usage.js';
import { keepSelectedMatch } from './search.js';
import type { KeysState } from './state.js';
import { repeatSearch } from './wide-search.js';

/** Reads the tree, the search and the usage table again, because the history may not be the one that they show. Marks end, because their names may mean other keys now. */
export function readAgain(state: KeysState, { kind, revision }: Discontinuity): KeysStep {
  const tree = reloadTree(kind === 'broken' ? forgetRevisions(state, revision) : state);
  const search = repeatSearch(tree.state);
  const kept = state.search && search.state.search && keepSelectedMatch(state.search, search.state.search);
  const usage = repeatUsage({ ...search.state, search: kept });
  return step(
    { ...usage.state, marks: [], comparison: undefined },
    [
      { type: 'forget-reads' },
      { type: 'stop-comparison' },
      ...tree.effects,
      ...search.effects,
      ...usage.effects,
    ],
    state.marks.length === 0 ? tree.intents : [...tree.intents, marksNotice],
  );
}

const marksNotice = {
  type: 'notify',
  tone: 'warning',
  text: 'The marks in Keys were cleared, because the keys may have changed.',
} as const;

const forgetRevisions = (state: KeysState, revision: number): KeysState => ({
  ...state,
  feed: state.feed.kind === 'live' ? { ...state.feed, from: revision, revision } : state.feed,
  missedTo: 0,
  moment: undefined,
  isPreview: false,
  oldest: undefined,
});
