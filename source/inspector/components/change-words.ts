import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import type { ChangeWords } from '../../keyspace/watch/log-entry.js';

/** True for a change that is only bookkeeping. */
export const isRoutine = (words: ChangeWords | undefined): boolean => words?.ratings?.[0] === 'routine';

/** Draws each part of a description. Trouble has a colour, and bookkeeping is dim. */
export const partSpans = ({ parts, ratings }: ChangeWords): Row =>
  parts.map((part, index) => {
    const rating = ratings?.[index];
    return span(part, rating === 'routine' ? 'dim' : rating);
  });

export const joinParts = (parts: Row): Row =>
  parts.flatMap((part, index) => (index === 0 ? [part] : [span(' · '), part]));
