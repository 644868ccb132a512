import { handleKey } from '../../../../source/inspector/app/input/keyboard.js';
import { type AppEffect, type AppState, reduceApp } from '../../../../source/inspector/state/app.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { Screen, type ScreenOptions } from '../../../support/inspector/harness.js';

const namespace = '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"default"}}';

export const kubernetesKeys = { ...demoCluster.keys, '/registry/namespaces/default': namespace };

/** Returns the state of an inspector on three members with these keys, after some lines were typed. */
export async function captureState(
  keys: Readonly<Record<string, string>>,
  options: Partial<ScreenOptions> = {},
  ...lines: readonly string[]
): Promise<AppState> {
  const screen = await Screen.open({ client: new FakeClient({ ...demoCluster, keys }).up(), ...options });
  try {
    await screen.advance(1_000);
    for (const line of lines) {
      await screen.type(line);
    }
    return screen.inspector.runtime.getState();
  } finally {
    await screen.close();
  }
}

/** Presses keys without a screen. No effect is run. */
export function pressKeys(
  before: AppState,
  ...names: readonly string[]
): { readonly state: AppState; readonly effects: readonly AppEffect[] } {
  let state = before;
  const effects: AppEffect[] = [];
  for (const name of names) {
    for (const event of handleKey(state, { name, text: name.length === 1 ? name : '' })) {
      const next = reduceApp(state, event);
      state = next.state;
      effects.push(...next.effects);
    }
  }
  return { state, effects };
}
