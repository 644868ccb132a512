import type { ReactNode } from 'react';
import { Bar } from '../../components/bar.js';
import { areShallowEqual } from '../../components/equality.js';
import { useAppState } from '../../components/use-app-state.js';
import { selectStatus, statusRows } from './status-rows.js';

/** The top line: the health of the cluster, and its most important facts. */
export function StatusLine({ columns }: { readonly columns: number }): ReactNode {
  const status = useAppState(selectStatus, areShallowEqual);
  return <Bar {...statusRows(status, columns)} columns={columns} />;
}
