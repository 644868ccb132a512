import { step } from '../state/step.js';
import type { KeysStep } from './cursor.js';
import type { ComparisonEvent, KeysState } from './state.js';

export function reduceComparison(state: KeysState, event: ComparisonEvent): KeysStep {
  const { comparison, marks, moment } = state;
  const [first, second] = marks;
  if (event.type === 'comparison-wanted' && first !== undefined && second !== undefined) {
    const sides = [first, second] as const;
    const stage = { kind: 'reading', progress: 'Counting the keys' } as const;
    return step({ ...state, comparison: { sides, stage, showsSecrets: false } }, [
      { type: 'compare-marks', sides, revision: moment, isAgreed: comparison?.stage.kind === 'offered' },
    ]);
  }
  if (comparison === undefined) {
    return step(state);
  }
  switch (event.type) {
    case 'comparison-advanced':
      return step({ ...state, comparison: { ...comparison, stage: event.stage } });
    case 'comparison-unmasked':
      return step({ ...state, comparison: { ...comparison, showsSecrets: !comparison.showsSecrets } });
    default:
      return step({ ...state, comparison: undefined }, [{ type: 'stop-comparison' }]);
  }
}
