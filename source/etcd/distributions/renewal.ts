import type { Text } from '../../messages/message.js';
import type { Renewal } from './distribution.js';

/** Words a renewal for one certificate, and for several. */
export const wordRenewal = (describe: (it: 'it' | 'them') => Text): Renewal => ({
  text: describe('it'),
  pluralText: describe('them'),
});
