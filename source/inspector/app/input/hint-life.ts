import type { Runtime } from '../runtime.js';

/**
 * Runs one action of the operator, such as a key press or a click. A warning that answers the action at once is a
 * hint: it displaces no notice, and the next action removes it.
 */
export function answerAction(runtime: Pick<Runtime, 'getState' | 'dispatch'>, act: () => void): void {
  const { keyAdvice, toast: displaced } = runtime.getState().ui;
  if (keyAdvice !== undefined) {
    runtime.dispatch({ to: 'ui', event: { type: 'key-explained', text: undefined } });
  }
  act();
  const { toast } = runtime.getState().ui;
  if (toast !== displaced && toast?.tone === 'warning') {
    runtime.dispatch({ to: 'ui', event: { type: 'hint-given', displaced } });
  }
}
