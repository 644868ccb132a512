import type { ReactNode } from 'react';
import { areListsEqual } from '../../components/equality.js';
import { Tabs } from '../../components/tabs.js';
import { useAppState } from '../../components/use-app-state.js';
import { selectTabs } from '../layout/tabs.js';

export function PaneTabs({ columns }: { readonly columns: number }): ReactNode {
  return <Tabs tabs={useAppState(selectTabs, areListsEqual)} columns={columns} />;
}
