import { setTimeout } from 'node:timers/promises';
import type { Runtime } from './runtime.js';

/** The other effects wait no longer than this for the first probe, which may run into a timeout. */
const headStartMs = 400;
/** Ink delays a frame that follows another one by up to this time. */
const frameMs = 17;

/**
 * Loads the code of the effects, and starts them. On the overview, the first probe runs alone: loading the other effects
 * and handling their responses would delay etcd's verdict by a fifth.
 */
export async function startEffects(runtime: Runtime): Promise<void> {
  if (runtime.getState().ui.focus === 'overview') {
    const { runMembersEffect } = await import('../members/effects/run.js');
    runtime.startEffects({ members: { run: runMembersEffect } });
    await waitForFirstProbe(runtime);
  }
  const { effectRunners } = await import('./effect-runners.js');
  runtime.startEffects(effectRunners);
}

async function waitForFirstProbe(runtime: Runtime): Promise<void> {
  const { promise: probed, resolve } = Promise.withResolvers<void>();
  const unsubscribe = runtime.subscribe(() => {
    if (runtime.getState().members.evidence !== undefined) {
      resolve();
    }
  });
  const wait = (delayMs: number) => setTimeout(delayMs, undefined, { ref: false });
  await Promise.race([probed.then(() => wait(frameMs)), wait(headStartMs)]);
  unsubscribe();
}
