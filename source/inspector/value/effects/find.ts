import { setImmediate as turn } from 'node:timers/promises';
import { Finder } from '../finder.js';
import type { SearchEffect, SearchEvent } from '../search-events.js';

/** Characters that are searched in a few milliseconds. Key presses have their turn between two steps. */
const stepCharacters = 500_000;

/** Steps between two reports. */
const reportSteps = 8;

/** Searches a document, one step in each turn of the event loop. */
export async function findHits(
  { document, query }: Extract<SearchEffect, { type: 'find' }>,
  signal: AbortSignal,
  dispatch: (event: SearchEvent) => void,
): Promise<void> {
  const finder = new Finder(document, query);
  await turn();
  for (let steps = 1; !signal.aborted && finder.advance(stepCharacters); steps += 1) {
    if (steps % reportSteps === 0) {
      dispatch({ type: 'search-progressed', found: finder.collectHits() });
    }
    await turn();
  }
  if (!signal.aborted) {
    dispatch({ type: 'search-progressed', found: finder.collectHits() });
  }
}
