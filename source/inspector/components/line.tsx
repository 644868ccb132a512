import { Text } from 'ink';
import { memo, type ReactNode, use } from 'react';
import type { Row } from '../../base/text/row.js';
import { styleRow } from '../theme/style-row.js';
import { areRowPropsEqual } from './equality.js';
import { SkinContext } from './skin-context.js';

interface LineProps {
  readonly row: Row;
}

/** One line of text in the colours of the skin. */
export const Line = memo(function Line({ row }: LineProps): ReactNode {
  const skin = use(SkinContext);
  return (
    <Text wrap="truncate">
      {styleRow(row, skin).map(({ text, style }, index) =>
        style === undefined ? (
          text
        ) : (
          <Text key={index} {...style}>
            {text}
          </Text>
        ),
      )}
    </Text>
  );
}, areRowPropsEqual);
