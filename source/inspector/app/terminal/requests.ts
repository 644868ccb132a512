import type { UiState } from '../../ui/reduce.js';
import type { Runtime } from '../runtime.js';

/** Functions that carry out what the state requests of the terminal, the clipboard and the settings file. */
export interface TerminalRequests {
  readonly quit: () => void;
  readonly blank: () => void;
  readonly suspend: () => void;
  readonly save: () => void;
  readonly setMouse: () => void;
  readonly copy: () => void;
}

/**
 * Each request, and the part of the state that changes when it is made. They are carried out in this order.
 */
const triggers: readonly (readonly [keyof TerminalRequests, (ui: UiState) => unknown])[] = [
  ['blank', ({ redraws }) => redraws],
  ['suspend', ({ suspensions }) => suspensions],
  ['save', ({ savings }) => savings],
  ['copy', ({ copied }) => copied],
  ['setMouse', ({ settings }) => settings.mouse],
];

/**
 * Carries out the requests of the state. Subscribe before Ink does, so that the screen is cleared before the
 * next frame is drawn.
 */
export function followTerminalRequests(runtime: Runtime, requests: TerminalRequests): void {
  let last = runtime.getState().ui;
  runtime.subscribe(() => {
    const { ui } = runtime.getState();
    const before = last;
    last = ui;
    if (ui.isQuitting) {
      requests.quit();
    }
    for (const [request, partOf] of triggers) {
      if (partOf(ui) !== partOf(before)) {
        requests[request]();
      }
    }
  });
}
