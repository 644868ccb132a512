import { type ReactNode, use, useMemo } from 'react';
import { SkinContext } from '../../components/skin-context.js';
import { useAppState } from '../../components/use-app-state.js';
import type { Skin } from '../../theme/skin.js';
import type { AppState } from '../reduce.js';

const isCovered = ({ ui }: AppState): boolean =>
  ui.dialog.title !== undefined || ui.leaving === 'asked' || ui.reader !== undefined;

/** Dims its children while a dialog or a page is open. They are painted again only when it opens and closes. */
export function Backdrop({ children }: { readonly children: ReactNode }): ReactNode {
  const skin = use(SkinContext);
  const dimmed = useMemo((): Skin => ({ ...skin, isDimmed: true }), [skin]);
  return <SkinContext value={useAppState(isCovered) ? dimmed : skin}>{children}</SkinContext>;
}
