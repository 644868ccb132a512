import { createContext, use, useRef, useSyncExternalStore } from 'react';
import { InvariantError } from '../../base/errors/invariant-error.js';
import type { AppState } from '../state/app.js';

export interface Store {
  readonly getState: () => AppState;
  readonly subscribe: (listener: () => void) => () => void;
}

export const StoreContext = createContext<Store | undefined>(undefined);

/**
 * Subscribes a component to a part of the state. The selector runs after every event, so it must be cheap. A
 * selector that builds an object needs an `isEqual`.
 */
export function useAppState<Selected>(
  select: (state: AppState) => Selected,
  isEqual: (previous: Selected, next: Selected) => boolean = Object.is,
): Selected {
  const store = use(StoreContext);
  if (store === undefined) {
    throw new InvariantError('useAppState needs a StoreContext above it');
  }
  const last = useRef<{ readonly selected: Selected }>(undefined);
  return useSyncExternalStore(store.subscribe, () => {
    const selected = select(store.getState());
    if (last.current === undefined || !isEqual(last.current.selected, selected)) {
      last.current = { selected };
    }
    return last.current.selected;
  });
}
