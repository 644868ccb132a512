/** Starts the stopped units of a control plane that systemd runs. */

import { formatUnits, startUnits } from '../../../etcd/distributions/steps/units.js';
import { enableUnit, reloadUnits } from '../../../etcd/distributions/supervisors/unit.js';
import { isEtcdOut } from '../../../triage/evidence/kubernetes/etcd-outage.js';
import type { ComponentUnit } from '../../../triage/evidence/kubernetes/evidence.js';
import { needsOnlyStart } from '../../../triage/evidence/kubernetes/host-state.js';
import type { Finding } from '../../../triage/result/finding.js';
import { hasTrait } from '../../../triage/result/traits.js';
import { findWrongEtcdServers } from '../../../triage/single-rules.js';
import type { FindRemedy, RemedyContext, RemedyStep } from '../remedy.js';

export const findUnitRemedy: FindRemedy = (finding, context) => {
  const { kubernetes, findings } = context;
  const units = listStoppedUnits(context);
  const failing = finding && findFailingProgram(finding);
  // A disabled unit may be retired, so only an outage enables it.
  const started = units.filter(
    ({ program, isDisabled }) => !isDisabled || (program === failing && finding?.severity === 'critical'),
  );
  const hasOtherFault = findings.some(
    (each) => each.link === finding?.link && each.severity === 'critical' && !endsWithStart(each),
  );
  if (
    kubernetes === undefined ||
    // An API server on an empty etcd makes the kubelets end their pods.
    kubernetes.unread !== undefined ||
    !started.some(({ program }) => program === failing) ||
    hasOtherFault ||
    isEtcdOut(kubernetes) ||
    findWrongEtcdServers(kubernetes) !== undefined
  ) {
    return undefined;
  }
  return { title: `Start ${formatUnits(started.map(({ unit }) => unit))}`, steps: listStartSteps(started) };
};

const endsWithStart = (finding: Finding): boolean =>
  hasTrait(finding, 'follows-restart') || hasTrait(finding, 'symptom');

const findFailingProgram = (finding: Finding): string | undefined =>
  endsWithStart(finding) ? (finding.link === 'api-server' ? 'kube-apiserver' : finding.program) : undefined;

const listStoppedUnits = ({ kubernetes }: RemedyContext): readonly ComponentUnit[] =>
  kubernetes?.host?.units?.filter(needsOnlyStart) ?? [];

const listStartSteps = (units: readonly ComponentUnit[]): readonly RemedyStep[] => [
  ...(units.some(({ needsReload }) => needsReload) ? [reloadUnits] : []),
  ...units.filter(({ isDisabled }) => isDisabled).map(({ unit }) => enableUnit(unit)),
  ...startUnits(units.map(({ unit }) => unit)),
];

/** The steps after a start of etcd. A unit that requires etcd stops with it, but does not start with it. */
export const startStoppedUnits = (context: RemedyContext): readonly RemedyStep[] =>
  listStartSteps(listStoppedUnits(context).filter(({ isDisabled }) => !isDisabled));
