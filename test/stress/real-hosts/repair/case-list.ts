import { addressCases } from './addresses.js';
import { byHandCases } from './by-hand.js';
import type { RepairCase } from './case.js';
import { certificateCases } from './certificates.js';
import { dataCases } from './data.js';
import { earlyEndCases } from './early-ends.js';
import { endpointCases } from './endpoint.js';
import { hostCases } from './host.js';
import { kubesprayCases } from './kubespray.js';
import { leftoverCases } from './leftovers.js';
import { otherOperatorCases } from './other-operators.js';
import { proofCases } from './proof.js';
import { restoreCases } from './restores.js';
import { revertCases } from './reverts.js';
import { serviceCases } from './services.js';
import { setupCases } from './setups.js';
import { sudoCases } from './sudo.js';
import { unitCases } from './unit.js';

export const allCases: readonly RepairCase[] = [
  ...serviceCases,
  ...hostCases,
  ...certificateCases,
  ...sudoCases,
  ...dataCases,
  ...addressCases,
  ...leftoverCases,
  ...otherOperatorCases,
  ...proofCases,
  ...restoreCases,
  ...revertCases,
  ...setupCases,
  ...unitCases,
  ...earlyEndCases,
  ...endpointCases,
  ...kubesprayCases,
  ...byHandCases,
];

/** Samples and CI take only these cases. Three masters, or the files of another kind of lab, would take all of CI's time. */
export const isCheap = ({ cluster }: RepairCase): boolean =>
  cluster.kind === undefined && (cluster.hostCount === 1 || !cluster.hasKubernetes);
