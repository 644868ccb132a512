import { describeStorage } from '../../kubernetes/codec/describe-storage.js';
import { kubectlCommand } from './kubectl.js';
import { shownOwners } from './owners.js';
import { storedValue, type ValueState } from './state.js';

/**
 * The lines below the value: revisions and lease, and for a Kubernetes object its `kubectl` command and
 * owners.
 */
export interface FactLines {
  readonly stored: boolean;
  /** The key that a decrypted value is stored with. */
  readonly storage: string | undefined;
  readonly kubectl: string | undefined;
  readonly owners: boolean;
}

const noLines: FactLines = { stored: false, storage: undefined, kubectl: undefined, owners: false };

/** Chooses the lines by the height of the pane, most of which is for the value. */
export function factLines(state: ValueState, paneRows: number): FactLines {
  if (paneRows < 6) {
    return noLines;
  }
  const kubectl = kubectlCommand(state);
  const value = storedValue(state);
  const isRoomy = paneRows >= 10;
  return {
    stored: true,
    storage: value && describeStorage(value),
    kubectl: isRoomy && typeof kubectl === 'object' ? kubectl.line : undefined,
    owners: isRoomy && shownOwners(state).total > 0,
  };
}

export function factRowCount(state: ValueState, paneRows: number): number {
  const { stored, storage, kubectl, owners } = factLines(state, paneRows);
  return (
    (stored ? 2 : 0) + (storage === undefined ? 0 : 1) + (kubectl === undefined ? 0 : 1) + (owners ? 1 : 0)
  );
}

/** Number of rows left for the value. */
export function bodyRowCount(state: ValueState, paneRows: number): number {
  return Math.max(1, paneRows - factRowCount(state, paneRows));
}
