import type { ReactNode } from 'react';
import { Frame } from './frame.js';
import { List } from './list.js';
import type { PaneContent } from './pane-model.js';
import { Prompt } from './prompt.js';
import { paneRoom, type ScreenRoom } from './screen-room.js';

/** The props that the layout gives the component of a pane. `columns` and `rows` include the border. */
export interface PaneSlotProps extends ScreenRoom {
  readonly isFocused: boolean;
}

interface PaneProps extends PaneSlotProps, PaneContent {
  readonly name: string;
}

export function Pane({ lines, prompt, isFocused, ...frame }: PaneProps): ReactNode {
  const { columns, rows } = paneRoom(frame);
  return (
    <Frame {...frame} tone={isFocused ? 'accent' : 'dim'}>
      <List lines={lines} columns={columns} rows={prompt ? rows - 1 : rows} isFocused={isFocused} />
      {prompt && <Prompt {...prompt} columns={columns} />}
    </Frame>
  );
}
