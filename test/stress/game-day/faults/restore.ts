import { canRepair, type Fault } from './fault.js';

/** Nothing is broken. The operator takes a working cluster back to a backup, and is interrupted. */
export const interruptedRestore: Fault = {
  name: 'interrupted-restore',
  shapes: [1, 3, 3],
  needs: { hasLearner: false, hasBackups: true, usesRepair: true, carelessRounds: 0 },
  fits: canRepair,
  async cause({ own, act }) {
    await act.write(own);
    act.expect({ machine: own, wantsRestore: true });
  },
};
