import type { Intent } from './intent.js';

type ValueOptions = Pick<Extract<Intent, { type: 'show-key' }>, 'format' | 'opens'>;

/** Returns the intents that show a key in the Value pane, and give that pane the focus. */
export const openValue = (key: Uint8Array, options: ValueOptions = {}): readonly Intent[] => [
  { type: 'show-key', key, ...options },
  { type: 'focus', pane: 'value' },
];
