import { Box } from 'ink';
import { type ReactNode, use, useMemo } from 'react';
import { wrap } from '../../../base/text/cells.js';
import { span } from '../../../base/text/rows.js';
import { Bar } from '../../components/bar.js';
import { areListsEqual, areShallowEqual } from '../../components/equality.js';
import { Line } from '../../components/line.js';
import type { ScreenRoom } from '../../components/screen-room.js';
import { SkinContext } from '../../components/skin-context.js';
import { Tabs } from '../../components/tabs.js';
import { useAppState } from '../../components/use-app-state.js';
import type { Skin } from '../../theme/skin.js';
import { isTooSmall, usableMin } from '../layout/layout.js';
import { listNoticeRows } from '../layout/notices.js';
import { selectTabs } from '../layout/tabs.js';
import type { AppState } from '../reduce.js';
import { Footer } from './footer.js';
import { Overlays } from './overlays.js';
import { PaneGrid } from './pane-grid.js';
import { selectStatus, statusRows } from './status-rows.js';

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

/** The top line: the health of the cluster, and its most important facts. */
function StatusLine({ columns }: { readonly columns: number }): ReactNode {
  const status = useAppState(selectStatus, areShallowEqual);
  return <Bar {...statusRows(status, columns)} columns={columns} />;
}

/** Fills the rows that the layout leaves between the panes and the footer. */
function Notices({ columns }: { readonly columns: number }): ReactNode {
  const shown = useAppState(
    ({ ui: { keyAdvice, toast, connection, focus, rows } }) => ({
      keyAdvice,
      toast,
      connection,
      focus,
      rows,
    }),
    areShallowEqual,
  );
  return (
    <Box flexDirection="column">
      {listNoticeRows({ ...shown, columns }).map((row, index) => (
        <Line key={index} row={row} />
      ))}
    </Box>
  );
}

const isCovered = ({ ui }: AppState): boolean =>
  ui.dialog.title !== undefined || ui.leaving === 'asked' || ui.reader !== undefined;

/** Dims its children while a dialog or a page is open. They are painted again only when it opens and closes. */
function Backdrop({ children }: { readonly children: ReactNode }): ReactNode {
  const skin = use(SkinContext);
  const dimmed = useMemo((): Skin => ({ ...skin, isDimmed: true }), [skin]);
  return <SkinContext value={useAppState(isCovered) ? dimmed : skin}>{children}</SkinContext>;
}
