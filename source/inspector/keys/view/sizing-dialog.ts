import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import type { KeysEvent, KeysState, SizingEvent, SizingStage } from '../state.js';
import { bytesText } from './rows.js';

const bind = (keys: readonly string[], hint: string, event: SizingEvent) => ({
  keys,
  action: `keys.${event.type}`,
  description: hint,
  hint,
  run: () => [event],
});

function describeStage(stage: SizingStage, columns: number): readonly Row[] {
  switch (stage.kind) {
    case 'reading':
      return paragraph(`${stage.progress} …`, columns);
    case 'offered':
      return paragraph(`etcd tells a size only with the value, so this reads ${stage.cost}.`, columns);
    case 'failed':
      return paragraph(`✖ Not sorted: ${stage.reason}`, columns, 'critical');
  }
}

export function sizingDialog(
  { sizing }: KeysState,
  { columns }: PaneSize,
): DialogModel<KeysState, KeysEvent> | undefined {
  if (sizing === undefined) {
    return undefined;
  }
  const { prefix, stage } = sizing;
  const cancel = bind(['escape', 'q'], 'cancel', { type: 'sizing-left' });
  return {
    title: [span('Sort by size'), span(` ─ ${prefix === '' ? 'all keys' : bytesText(prefix)}`, 'dim')],
    tone: 'plain',
    lines: describeStage(stage, columns),
    bindings:
      stage.kind === 'offered'
        ? [bind(['return', 'y'], 'sort', { type: 'sizing-accepted', extent: stage.extent }), cancel]
        : [cancel],
  };
}
