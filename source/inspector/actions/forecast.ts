/** Decides when the gain of freeing space is measured: only while the pane is shown, and only after a change. */

import { listStatuses } from '../../triage/evidence/cluster/responding-members.js';
import { step } from '../state/step.js';
import { type Forecast, findCompaction, type SpaceState } from './space-state.js';
import type { ActionsState, ActionsStep } from './state.js';

export const dropForecast = (state: ActionsState): ActionsState => ({
  ...state,
  space: { ...state.space, forecast: undefined, measured: undefined },
});

/** A forecast is measured again when the pane is opened, and when the size of the keys has become known. */
export function showSpace(
  state: ActionsState,
  { isShown, currentKeys }: Pick<SpaceState, 'isShown' | 'currentKeys'>,
): ActionsStep {
  const { space } = state;
  const isCurrent = isShown === space.isShown && currentKeys.kind === space.currentKeys.kind;
  const base = isCurrent ? space : dropForecast(state).space;
  return measureIfDue({ ...state, space: { ...base, isShown, currentKeys } });
}

/** Ignores a measurement that began before the forecast was dropped. */
export const noteForecast = (state: ActionsState, forecast: Forecast): ActionsStep =>
  step(state.space.measured === undefined ? state : { ...state, space: { ...state.space, forecast } });

const changedPart = 0.2;
const changedBytesMin = 1000 ** 2;
/** Bounds the measurements on a small cluster, whose kept history is replaced quickly. */
const changedRevisionsMin = 1_000;
/** A measurement reads the kept data, so more data is measured less often. */
const readBytesPerRevision = 1_000;

export function measureIfDue(state: ActionsState): ActionsStep {
  const { space, evidence, dialog, isFile } = state;
  const { isShown, currentKeys, measured } = space;
  const statuses = evidence === undefined || evidence.sqlStore !== undefined ? [] : listStatuses(evidence);
  const isBusy = dialog !== undefined || currentKeys.kind === 'measuring';
  if (evidence === undefined || statuses.length === 0 || !isShown || isBusy || isFile) {
    return step(state);
  }
  const usedBytes = Math.max(...statuses.map(({ dbSize, dbSizeInUse = dbSize }) => dbSizeInUse));
  const revision = Math.max(...statuses.map((status) => status.revision));
  const isResized =
    measured === undefined ||
    Math.abs(usedBytes - measured.usedBytes) > Math.max(changedBytesMin, measured.usedBytes * changedPart);
  const { keptRevisions = 0, kept } = findCompaction(space) ?? {};
  const revisionsMax = Math.max(changedRevisionsMin, keptRevisions, (kept?.low ?? 0) / readBytesPerRevision);
  if (!isResized && revision - measured.revision <= revisionsMax) {
    return step(state);
  }
  const forecast = isResized ? undefined : space.forecast;
  return step({ ...state, space: { ...space, forecast, measured: { usedBytes, revision } } }, [
    { type: 'measure-space', evidence, currentKeys },
  ]);
}
