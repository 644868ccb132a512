import type { ValueDocument } from '../../keyspace/values/document.js';
import type { FoundHits } from './finder.js';

export interface ValueSearch {
  readonly query: string;
  readonly isTyping: boolean;
  readonly found: FoundHits | undefined;
  /** Index of the selected hit. */
  readonly at: number | undefined;
  /** Position from which the first hit is selected as soon as it is found. */
  readonly from: number | undefined;
}

export type SearchEvent =
  | { readonly type: 'search-begun' }
  | { readonly type: 'search-typed'; readonly text: string }
  | { readonly type: 'search-entered' }
  | { readonly type: 'search-left' }
  /** Selects the next hit, or the previous hit. */
  | { readonly type: 'search-stepped'; readonly by: 1 | -1 }
  | { readonly type: 'search-progressed'; readonly found: FoundHits };

export type SearchEffect =
  /** Starts a search and stops the previous search. */
  | {
      readonly type: 'find';
      readonly document: ValueDocument;
      readonly query: string;
    }
  | { readonly type: 'stop-finding' };
