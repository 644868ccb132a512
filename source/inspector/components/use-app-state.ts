import { createContext, use, useRef, useSyncExternalStore } from 'react';
import { cacheLast } from '../../base/cache-last.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import type { AppState } from '../app/reduce.js';

export interface Store {
  readonly getState: () => AppState;
  readonly subscribe: (listener: () => void) => () => void;
}

/** Reports all events of a tick or a key press at once, so that each selector runs once for them. */
export function batchUpdates({ getState, subscribe }: Store): Store {
  return {
    getState,
    subscribe(listener) {
      let isDue = false;
      const report = (): void => {
        if (isDue) {
          isDue = false;
          listener();
        }
      };
      const unsubscribe = subscribe(() => {
        if (!isDue) {
          isDue = true;
          void Promise.resolve().then(report);
        }
      });
      return () => {
        isDue = false;
        unsubscribe();
      };
    },
  };
}

export const StoreContext = createContext<Store | undefined>(undefined);

/**
 * Subscribes a component to a part of the state. The selector runs for every new state, so it must be cheap. A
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
  const selectOnce = cacheLast((state: AppState) => {
    const selected = select(state);
    if (last.current === undefined || !isEqual(last.current.selected, selected)) {
      last.current = { selected };
    }
    return last.current.selected;
  });
  return useSyncExternalStore(store.subscribe, () => selectOnce(store.getState()));
}
