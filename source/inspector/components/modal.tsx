import { Box } from 'ink';
import type { ReactNode } from 'react';
import { Frame, type FrameProps } from './frame.js';
import type { ScreenRoom } from './screen-room.js';

interface ModalProps extends FrameProps {
  readonly screen: ScreenRoom;
}

/** Ink makes a box opaque only if it has a background. A name that is no colour keeps the terminal's own. */
const terminalBackground = 'default';

/** Yoga would round half a cell up for a box and down for a text, so the offset is computed here. */
const centre = (outer: number, inner: number): number => Math.max(0, Math.floor((outer - inner) / 2));

/** A frame that covers the middle of the screen. */
export function Modal({ screen, ...frame }: ModalProps): ReactNode {
  return (
    <Box
      position="absolute"
      top={centre(screen.rows, frame.rows)}
      left={centre(screen.columns, frame.columns)}
      backgroundColor={terminalBackground}
    >
      <Frame {...frame} />
    </Box>
  );
}
