import { cutEnd } from '../../../base/text/cells.js';
import { escapeRow } from '../../../base/text/safe-text.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import type { AppState } from '../reduce.js';
import { nameCluster } from '../screen/status-name.js';
import { overallHealth } from '../screen/status-rows.js';

/** Escape sequences for the window's title and the clipboard. */

const titleColumnsMax = 80;

/** Returns the title of the window: the cluster's name, and a sign for its health. */
export function windowTitle(state: AppState): string {
  const sign = severitySign(overallHealth(state)).text;
  const name = nameCluster(state);
  return cutEnd(`${sign} ${name} – etcdscope`, titleColumnsMax);
}

/** Save the window's title, and restore it (xterm's ctlseqs, "Window manipulation", 22 and 23). */
export const keepTitleSequence = '\x1b[22;2t';
export const restoreTitleSequence = '\x1b[23;2t';

export const titleSequence = (title: string): string => `\x1b]2;${escapeRow(title)}\x07`;

/** OSC 52. Base64 keeps control characters of the text away from the terminal. */
export const clipboardSequence = (text: string): string =>
  `\x1b]52;c;${Buffer.from(text).toString('base64')}\x07`;
