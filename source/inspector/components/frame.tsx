import { Box } from 'ink';
import { type ReactNode, use } from 'react';
import type { Row, Tone } from '../../base/text/row.js';
import { cutRow, span } from '../../base/text/rows.js';
import { Line } from './line.js';
import type { ScreenRoom } from './screen-room.js';
import { SkinContext } from './skin-context.js';
import { useSpelledRow } from './spelled-keys.js';

/** `columns` and `rows` include the border, and are at least 6 and 2. */
export interface FrameProps extends ScreenRoom {
  readonly name?: string;
  /** Follows the name in the top border. */
  readonly title?: Row;
  /** Shown at the right of the bottom border: counts, hints, what is hidden. */
  readonly note?: Row | undefined;
  /** The colour of the border. */
  readonly tone: Tone;
  readonly children: ReactNode;
}

const padRow = (row: Row): Row => [span(' '), ...row, span(' ')];

/** A box with labels in its top and bottom borders. */
export function Frame({ name, title = [], note = [], tone, columns, rows, children }: FrameProps): ReactNode {
  const skin = use(SkinContext);
  const { color, dimColor = false } = skin.tones[skin.isDimmed ? 'dim' : tone];
  const spelledNote = useSpelledRow(note);
  const heading = [
    ...(name === undefined ? [] : [span(name, tone === 'dim' ? 'plain' : tone, true)]),
    ...(name === undefined || title.length === 0 ? [] : [span(' ─ ', tone)]),
    ...title,
  ];
  return (
    <Box
      width={columns}
      height={rows}
      flexDirection="column"
      borderStyle={skin.inAscii ? 'classic' : 'round'}
      borderColor={color}
      borderDimColor={dimColor}
    >
      <Box position="absolute" top={-1} left={0}>
        <Line row={padRow(cutRow(heading, columns - 5))} />
      </Box>
      {children}
      {note.length > 0 && (
        <Box position="absolute" bottom={-1} right={1}>
          <Line row={padRow(cutRow(spelledNote, columns - 6))} />
        </Box>
      )}
    </Box>
  );
}
