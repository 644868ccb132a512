import { Box } from 'ink';
import type { ReactNode } from 'react';
import { wrap } from '../../../base/text/cells.js';
import { span } from '../../../base/text/rows.js';
import { areListsEqual, areShallowEqual } from '../../components/equality.js';
import { Line } from '../../components/line.js';
import type { ScreenRoom } from '../../components/screen-room.js';
import { Tabs } from '../../components/tabs.js';
import { useAppState } from '../../components/use-app-state.js';
import { isTooSmall, usableMin } from '../layout/layout.js';
import { selectTabs } from '../layout/tabs.js';
import { Backdrop } from './backdrop.js';
import { Footer } from './footer.js';
import { Notices } from './notices.js';
import { Overlays } from './overlays.js';
import { PaneGrid } from './pane-grid.js';
import { StatusLine } from './status-line.js';

/**
 * Fills the terminal. Later children cover earlier children. The screen is a tree of components and not one composed
 * text, because a tree is easier to read and costs only a few milliseconds a frame.
 */
export function Screen(): ReactNode {
  const screen = useAppState(({ ui: { columns, rows } }) => ({ columns, rows }), areShallowEqual);
  if (isTooSmall(screen)) {
    return <TooSmall {...screen} />;
  }
  return (
    <Box flexDirection="column" width={screen.columns} height={screen.rows}>
      <StatusLine columns={screen.columns} />
      <Backdrop>
        <PaneTabs columns={screen.columns} />
        <PaneGrid />
      </Backdrop>
      <Notices columns={screen.columns} />
      <Footer columns={screen.columns} />
      <Overlays screen={screen} />
    </Box>
  );
}

function TooSmall({ columns, rows }: ScreenRoom): ReactNode {
  const text = `etcdscope needs ${usableMin.columns}×${usableMin.rows}, this is ${columns}×${rows}`;
  return (
    <Box flexDirection="column" width={columns} height={rows}>
      {wrap(text, columns)
        .slice(0, rows)
        .map((line, index) => (
          <Line key={index} row={[span(line)]} />
        ))}
    </Box>
  );
}

function PaneTabs({ columns }: { readonly columns: number }): ReactNode {
  return <Tabs tabs={useAppState(selectTabs, areListsEqual)} columns={columns} />;
}
