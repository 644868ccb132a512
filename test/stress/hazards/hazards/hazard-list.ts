import type { Hazard } from './hazard.js';
import { infrastructureHazards } from './infrastructure.js';
import { otherClientHazards } from './other-clients.js';
import { otherClusterHazards } from './other-cluster.js';
import { signalHazards } from './signals.js';

export const noHazard: Hazard = {
  name: 'none',
  needsEffect: () => true,
  async run(cell) {
    const { codes = [0] } = cell.operation;
    await cell.runOperation();
    if (!codes.some((code) => code === cell.runs[0]?.code)) {
      cell.transcript.violate('succeeds', `the exit code is ${cell.runs[0]?.code}`);
    }
  },
};

export const hazards: readonly Hazard[] = [
  noHazard,
  ...otherClusterHazards,
  ...infrastructureHazards,
  ...otherClientHazards,
  ...signalHazards,
];
