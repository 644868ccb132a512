import type { AppEvent } from '../reduce.js';

export const closingKeys = ['?', '!', 'd', 'escape', 'q', 'return'];

export const closePage: readonly AppEvent[] = [
  { to: 'ui', event: { type: 'reader-closed' } },
  { to: 'objects', event: { type: 'page-left' } },
];
