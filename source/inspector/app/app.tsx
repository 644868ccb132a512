import { type SuspendTerminal, useApp, useInput, useIsScreenReaderEnabled, usePaste } from 'ink';
import { type ReactNode, useEffect, useMemo } from 'react';
import { PlainLines } from '../components/line.js';
import { CaretContext } from '../components/prompt.js';
import { SkinContext } from '../components/skin-context.js';
import { batchUpdates, StoreContext, useAppState } from '../components/use-app-state.js';
import type { KeyPress } from '../keymap/binding.js';
import { answerAction } from './input/hint-life.js';
import { type Input, parseInput, parsePaste } from './input/input.js';
import { handleKey, isTyping, separateEscape } from './input/keyboard.js';
import { createNotice } from './reduce.js';
import type { Runtime } from './runtime.js';
import { Screen } from './screen/screen.js';
import { spokenLines } from './screen/screen-reader.js';
import { chooseSkin } from './screen/skins.js';

type Environment = Readonly<Record<string, string | undefined>>;

export interface AppProps {
  readonly runtime: Runtime;
  readonly environment: Environment;
  /** Receives Ink's function that releases the terminal for a while. */
  readonly onSuspender: (suspend: SuspendTerminal) => void;
}

const pasteIgnored = createNotice('warning', 'Paste ignored: no input field is open. Press / or : first.');

function dispatchPress(runtime: Runtime, press: KeyPress): void {
  for (const each of separateEscape(runtime.getState(), press)) {
    // Text that was typed ahead or pasted must not answer a plan that nobody has seen.
    const isEarly = (each.text !== '' || each.name === 'return') && runtime.hasUnseenPlan;
    for (const event of isEarly ? [] : handleKey(runtime.getState(), each)) {
      runtime.dispatch(event);
    }
  }
}

function dispatchInput(runtime: Runtime, { presses, isPaste }: Input): void {
  if (!runtime.getState().ui.hasInput) {
    runtime.dispatch({ to: 'ui', event: { type: 'input-began' } });
  }
  for (const press of presses) {
    if (isPaste && !isTyping(runtime.getState())) {
      answerAction(runtime, () => runtime.dispatch(pasteIgnored));
      return;
    }
    answerAction(runtime, () => dispatchPress(runtime, press));
  }
}

function SpokenScreen(): ReactNode {
  const state = useAppState((all) => all);
  return <PlainLines lines={spokenLines(state)} />;
}

function SkinnedScreen({ environment }: Pick<AppProps, 'environment'>): ReactNode {
  const chosen = useAppState(({ ui }) => chooseSkin(environment, ui.settings, ui.hasLightBackground));
  const hidesValues = useAppState(({ ui }) => ui.hidesValues);
  const skin = useMemo(() => (hidesValues ? { ...chosen, hidesValues } : chosen), [chosen, hidesValues]);
  // Ink draws only after a commit. A new key forces one when the terminal was cleared and nothing has changed.
  const redraws = useAppState(({ ui }) => ui.redraws);
  const afterCaret = useAppState(({ ui }) => ui.afterCaret);
  return (
    <SkinContext value={skin}>
      <CaretContext value={afterCaret}>
        <Screen key={redraws} />
      </CaretContext>
    </SkinContext>
  );
}

/** Connects the terminal with the runtime: input becomes events, and the state becomes the screen. */
export function App({ runtime, environment, onSuspender }: AppProps): ReactNode {
  const isScreenReaderEnabled = useIsScreenReaderEnabled();
  const { waitUntilRenderFlush, suspendTerminal } = useApp();
  useEffect(() => onSuspender(suspendTerminal), [onSuspender, suspendTerminal]);
  const store = useMemo(() => batchUpdates(runtime), [runtime]);
  const handleInput = (input: Input): void => {
    dispatchInput(runtime, input);
    // The result of a key press is drawn at once, however recent the last frame is. `run.tsx` reports an
    // error that ended Ink.
    waitUntilRenderFlush().then(runtime.noteInputDrawn, () => undefined);
  };
  useInput((input, key) => handleInput(parseInput(input, key)));
  usePaste((text) => handleInput(parsePaste(text)));
  return (
    <StoreContext value={store}>
      {isScreenReaderEnabled ? <SpokenScreen /> : <SkinnedScreen environment={environment} />}
    </StoreContext>
  );
}
