import type { AppEvent, AppState } from '../reduce.js';

/**
 * A view that opens once its read ends. The footer shows it, and any input but a cursor movement cancels it, so
 * that it never opens over a view that the user has moved to. Views that open before their read are not pending.
 */
export interface PendingView {
  readonly progress: string;
  /** Stops the read, and drops its result. */
  readonly cancel: AppEvent;
}

export function findPendingView({ objects, value }: AppState): PendingView | undefined {
  if (objects.pendingPage !== undefined) {
    return {
      progress: `reading the ${objects.pendingPage} …`,
      cancel: { to: 'objects', event: { type: 'page-left' } },
    };
  }
  if (objects.opening?.isPending === true) {
    return {
      progress: 'opening the table …',
      cancel: { to: 'objects', event: { type: 'opening-cancelled' } },
    };
  }
  if (value.owners !== undefined && value.owners.fates === undefined) {
    return { progress: 'reading the owners …', cancel: { to: 'value', event: { type: 'owners-left' } } };
  }
  return undefined;
}
