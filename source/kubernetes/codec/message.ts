/** Reads the `message` of an event, a condition or a container's state. It can quote a URL or a program's last words. */

import { type MaskedText, maskText } from '../../base/credentials/mask-text.js';
import { findValue, type KubeTree } from './tree.js';

/** Only for the description of an object that the user has opened. */
export function unmaskedMessageAt(tree: KubeTree | undefined, ...path: readonly string[]): string {
  const found = findValue(tree, [...path, 'message']);
  return typeof found === 'string' ? found : '';
}

export const messageAt = (tree: KubeTree | undefined, ...path: readonly string[]): MaskedText =>
  maskText(unmaskedMessageAt(tree, ...path));
