/** Connects the terminal with the runtime: Ink's input becomes events, and the state becomes rows. */

import {
  Box,
  type SuspendTerminal,
  Text,
  Transform,
  useApp,
  useInput,
  useIsScreenReaderEnabled,
  usePaste,
} from 'ink';
import { type ReactNode, useEffect, useMemo, useSyncExternalStore } from 'react';
import type { AppEvent, AppState } from '../state/app.js';
import { createPainter } from '../theme/paint.js';
import { type Input, parseInput, parsePaste } from './input/input.js';
import { handleKey, isTyping, separateEscape } from './input/keyboard.js';
import type { Runtime } from './runtime.js';
import { createScreen } from './screen/screen.js';
import { spokenLines } from './screen/screen-reader.js';
import { chooseSkin } from './screen/skins.js';

type Environment = Readonly<Record<string, string | undefined>>;

export interface AppProps {
  readonly runtime: Runtime;
  readonly environment: Environment;
  /** Receives Ink's function that releases the terminal for a while. */
  readonly onSuspender: (suspend: SuspendTerminal) => void;
}

const blankRows = (rows: number): string => Array<string>(Math.max(1, rows)).fill(' ').join('\n');

const pasteIgnored: AppEvent = {
  to: 'ui',
  event: {
    type: 'notify',
    tone: 'warning',
    text: 'Paste ignored: no input field is open. Press / or : first.',
  },
};

function dispatchInput(runtime: Runtime, { presses, isPaste }: Input): void {
  for (const press of presses) {
    if (isPaste && !isTyping(runtime.getState())) {
      runtime.dispatch(pasteIgnored);
      return;
    }
    for (const each of separateEscape(runtime.getState(), press)) {
      for (const event of handleKey(runtime.getState(), each)) {
        runtime.dispatch(event);
      }
    }
  }
}

function SpokenScreen({ state }: { readonly state: AppState }): ReactNode {
  return <Text>{spokenLines(state).join('\n')}</Text>;
}

interface DrawnScreenProps {
  readonly state: AppState;
  readonly environment: Environment;
}

/**
 * Draws the rows of the screen, which are cut and coloured already. To spare Ink measuring them in each
 * frame, it lays out one blank text of the same height once, and `Transform` puts the rows in place of its
 * lines.
 */
function DrawnScreen({ state, environment }: DrawnScreenProps): ReactNode {
  const screen = useMemo(createScreen, []);
  const paint = useMemo(createPainter, []);
  const { columns, rows, redraws, settings } = state.ui;
  const blank = useMemo(() => blankRows(rows), [rows]);
  const skin = chooseSkin(environment, settings);
  const painted = screen(state).map((row) => paint(row, skin));
  return (
    <Box key={redraws} width={columns} height={rows}>
      <Transform transform={(_, index) => painted[index] ?? ''}>{blank}</Transform>
    </Box>
  );
}

export function App({ runtime, environment, onSuspender }: AppProps): ReactNode {
  const state = useSyncExternalStore(runtime.subscribe, runtime.getState);
  const { waitUntilRenderFlush, suspendTerminal } = useApp();
  useEffect(() => onSuspender(suspendTerminal), [onSuspender, suspendTerminal]);
  const handleInput = (input: Input): void => {
    dispatchInput(runtime, input);
    // The result of a key press is drawn at once, however recent the last frame is. `run.tsx` reports an
    // error that ended Ink.
    waitUntilRenderFlush().catch(() => undefined);
  };
  useInput((input, key) => handleInput(parseInput(input, key)));
  usePaste((text) => handleInput(parsePaste(text)));
  return useIsScreenReaderEnabled() ? (
    <SpokenScreen state={state} />
  ) : (
    <DrawnScreen state={state} environment={environment} />
  );
}
