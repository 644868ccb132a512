/** Code that cannot import `source/messages/` suggests its etcdscope commands through this port. */

import { shellWord } from './shell-word.js';

/** `this-host` is for a command about this host's member, and `none` for a command whose arguments name its subject. */
type Renderer = (target: 'this-host' | 'none', words: readonly string[]) => string;

let render: Renderer = (_, words) => ['etcdscope', ...words].map(shellWord).join(' ');

/** The renderer adds the caller's login and sudo. It does not reach a worker thread. */
export function setCommandRenderer(renderer: Renderer): void {
  render = renderer;
}

export const formatOwnCommand = (target: Parameters<Renderer>[0], ...words: readonly string[]): string =>
  render(target, words);
