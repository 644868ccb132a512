import type { AppState } from '../reduce.js';
import type { Runtime } from '../runtime.js';
import { titleSequence, windowTitle } from './sequences.js';
import type { TerminalOutput } from './terminal.js';

/** The parts of the state that the title depends on. */
const partsOf = ({ members, triage, ui }: AppState): readonly unknown[] => [
  members,
  triage,
  ui.connection,
  ui.facts,
];

/**
 * Updates the window's title when the cluster changes.
 * @returns a function that writes the title again, for use after another program had the terminal
 */
export function followTitle(
  runtime: Runtime,
  stdout: TerminalOutput,
  lender: { readonly isLent: boolean },
): () => void {
  let parts: readonly unknown[] = [];
  let written = '';
  const updateTitle = (): void => {
    if (lender.isLent) {
      return;
    }
    const state = runtime.getState();
    const now = partsOf(state);
    if (now.every((part, index) => part === parts[index])) {
      return;
    }
    parts = now;
    const title = windowTitle(state);
    if (title === written) {
      return;
    }
    written = title;
    stdout.write(titleSequence(title));
  };
  runtime.subscribe(updateTitle);
  return () => {
    parts = [];
    written = '';
    updateTitle();
  };
}
