import assert from 'node:assert/strict';
import { handleKey } from '../../../../source/inspector/app/input/keyboard.js';
import { type AppEffect, type AppState, reduceApp } from '../../../../source/inspector/app/reduce.js';
import { judge } from '../../../../source/triage/judge.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { Screen, type ScreenOptions } from '../../../support/inspector/harness.js';
import { type FlatEvidence, withLocal } from '../../../support/triage/local.js';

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

/** Repeats the last diagnosis with what a member's host adds to it, which no fake client can give. */
export function showHost({ inspector: { runtime } }: Screen, host: NonNullable<FlatEvidence['host']>): void {
  const { evidence, findings, chain, gaps } = runtime.getState().triage;
  assert.ok(evidence !== undefined);
  const judged = {
    type: 'cluster-judged',
    judge,
    evidence: withLocal({ ...evidence, host }),
    findings,
    chain,
    gaps,
  } as const;
  runtime.dispatch({ to: 'ui', event: { type: 'intents-sent', intents: [judged] } });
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
