import type { ReactNode } from 'react';
import { Dialog, dialogRoom } from '../../components/dialog.js';
import { areListsEqual } from '../../components/equality.js';
import { Palette } from '../../components/palette.js';
import { Reader } from '../../components/reader.js';
import type { ScreenRoom } from '../../components/screen-room.js';
import { useAppState } from '../../components/use-app-state.js';
import { paletteContent } from '../input/palette/palette.js';
import { listQuitHints, quitDialog } from '../input/quit-question.js';
import { readerPage } from '../input/reader.js';
import { dialogHints } from '../input/shortcuts.js';
import { findDialogHost } from '../layout/dialogs.js';
import { dialogOf } from '../layout/panes.js';
import type { AppState } from '../reduce.js';

interface OverlayProps {
  readonly screen: ScreenRoom;
}

/** Uses the same order as `handleKey`. */
function selectFront({ ui }: AppState): 'quit' | 'reader' | 'palette' | 'dialog' {
  if (ui.leaving === 'asked') {
    return 'quit';
  }
  if (ui.reader !== undefined) {
    return 'reader';
  }
  return ui.palette === undefined ? 'dialog' : 'palette';
}

/** Draws the overlay that covers the middle of the screen, if there is one. */
export function Overlays({ screen }: OverlayProps): ReactNode {
  const front = useAppState(selectFront);
  return (
    <>
      {(front === 'dialog' || front === 'quit') && <DomainDialog screen={screen} />}
      {front === 'quit' && <QuitDialog screen={screen} />}
      {front === 'reader' && <OpenReader screen={screen} />}
      {front === 'palette' && <OpenPalette screen={screen} />}
    </>
  );
}

function DomainDialog({ screen }: OverlayProps): ReactNode {
  const content = useAppState((state) => {
    const host = findDialogHost(state);
    return host && dialogOf(state, host, dialogRoom(state.ui));
  });
  const hints = useAppState(dialogHints, areListsEqual);
  const top = useAppState(({ ui }) => ui.dialog.top);
  return content && <Dialog content={content} hints={hints} top={top} screen={screen} />;
}

function QuitDialog({ screen }: OverlayProps): ReactNode {
  const actions = useAppState((state) => state.actions);
  return (
    <Dialog
      content={quitDialog(actions, dialogRoom(screen))}
      hints={listQuitHints(actions)}
      screen={screen}
    />
  );
}

/** The help and the palette list the shortcuts and commands of every domain, so they depend on the whole state. */
const selectAll = (state: AppState): AppState => state;

function OpenReader({ screen }: OverlayProps): ReactNode {
  const state = useAppState(selectAll);
  const { reader } = state.ui;
  return reader && <Reader page={readerPage(state, reader)} top={reader.top} screen={screen} />;
}

function OpenPalette({ screen }: OverlayProps): ReactNode {
  const content = paletteContent(useAppState(selectAll));
  return content && <Palette content={content} screen={screen} />;
}
