import type { Runtime } from './runtime.js';
import type { Host, Interruption } from './terminal/terminal.js';

/** sudo and systemd can send SIGTERM right after the hangup, so a short step still gets its time. */
const graceMs = 2_000;

export const isHangup = (interruption: Interruption | undefined): boolean =>
  interruption?.kind === 'terminal-gone' ||
  (interruption?.kind === 'signal' && interruption.signal === 'SIGHUP');

/** Stops a running action, and waits until its current step is in the audit log. SIGTERM and SIGINT end the wait. */
export async function finishStep(runtime: Runtime, host: Host): Promise<void> {
  const isRunning = (): boolean => runtime.getState().actions.dialog?.kind === 'running';
  if (!isRunning()) {
    return;
  }
  const { promise: ended, resolve: end } = Promise.withResolvers<void>();
  const endSoon = (): void => void setTimeout(end, graceMs).unref();
  const causes = ['SIGTERM', 'SIGINT', 'uncaughtException', 'unhandledRejection'];
  for (const cause of causes) {
    host.on(cause, endSoon);
  }
  const unsubscribe = runtime.subscribe(() => isRunning() || end());
  runtime.dispatch({ to: 'actions', event: { type: 'hung-up' } });
  await ended;
  unsubscribe();
  for (const cause of causes) {
    host.off(cause, endSoon);
  }
}
