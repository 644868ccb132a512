import { setTimeout } from 'node:timers/promises';
import type { AppState } from './reduce.js';
import type { Runtime } from './runtime.js';

/** The other effects wait no longer than this for the first response, which may run into a timeout. */
const headStartMs = 400;
/** Ink delays a frame that follows another one by up to this time. */
const frameMs = 17;

/**
 * Loads the code of the effects, and starts them. On Overview the first probe runs alone, and on Keys the first listing:
 * loading the other effects and handling their responses would delay it.
 */
export async function startEffects(runtime: Runtime): Promise<void> {
  const { focus } = runtime.getState().ui;
  if (focus === 'overview') {
    const { runMembersEffect } = await import('../members/effects/run.js');
    runtime.startEffects({ members: { run: runMembersEffect } });
    await waitFor(runtime, ({ members }) => members.evidence !== undefined);
  } else if (focus === 'keys') {
    const { keysSlots, runKeysEffect } = await import('../keys/effects/run.js');
    runtime.startEffects({ keys: { run: runKeysEffect, slots: keysSlots } });
    await waitFor(runtime, ({ keys }) => keys.tree.directories.get('')?.revision !== undefined);
  }
  const { effectRunners } = await import('./effect-runners.js');
  runtime.startEffects(effectRunners);
}

async function waitFor(runtime: Runtime, hasArrived: (state: AppState) => boolean): Promise<void> {
  const { promise: arrived, resolve } = Promise.withResolvers<void>();
  const unsubscribe = runtime.subscribe(() => {
    if (hasArrived(runtime.getState())) {
      resolve();
    }
  });
  const wait = (delayMs: number) => setTimeout(delayMs, undefined, { ref: false });
  await Promise.race([arrived.then(() => wait(frameMs)), wait(headStartMs)]);
  unsubscribe();
}
