/** The exit for the inspector's text. The linter refuses Ink's `Text` in other files. */

import chalk, { type ChalkInstance } from 'chalk';
import { Text } from 'ink';
import { memo, type ReactNode, use } from 'react';
import type { Row } from '../../base/text/row.js';
import { escapeRow } from '../../base/text/safe-text.js';
import { type StyledText, styleRow } from '../theme/style-row.js';
import { areRowPropsEqual } from './equality.js';
import { SkinContext } from './skin-context.js';

interface LineProps {
  readonly row: Row;
}

/**
 * One line of text in the colours of the skin. It is one string: Ink would style and join nested `<Text>`
 * again in every frame, also for a line that has not changed.
 */
export const Line = memo(function Line({ row }: LineProps): ReactNode {
  const skin = use(SkinContext);
  return <Text wrap="truncate">{styleRow(row, skin).map(paintText).join('')}</Text>;
}, areRowPropsEqual);

/** Lines without styles, for a screen reader. */
export function PlainLines({ lines }: { readonly lines: readonly string[] }): ReactNode {
  return <Text>{lines.map(escapeRow).join('\n')}</Text>;
}

function paintText({ text, style = {} }: StyledText): string {
  let paint: ChalkInstance = style.inverse ? chalk.inverse : chalk;
  paint = style.underline ? paint.underline : paint;
  paint = style.bold ? paint.bold : paint;
  paint = style.color ? paint[style.color] : paint;
  return (style.dimColor ? paint.dim : paint)(text);
}
