import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { replaceWithRepair } from '../../../etcd/distributions/steps/certificate-commands.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { endProgramCommand } from '../../../etcd/distributions/steps/pods.js';
import type { RemedyStep } from '../../../etcd/distributions/steps/remedy-step.js';
import { addDropIn, enableUnit, reloadUnits } from '../../../etcd/distributions/supervisors/unit.js';
import { hostCommand, onExamined } from '../../../messages/typed-command.js';
import { knownCauses, lookUpCause } from '../../causes/catalogue.js';
import type { StartCause } from '../../evidence/start/cause.js';
import type { CauseDetails, FrozenCgroup, ServiceDetails } from '../../evidence/start/details.js';
import { addNote, buildStep, joinAdvice } from '../advice.js';
import { renewKubelet } from '../steps/kubeadm-commands.js';
import { type CauseAdvice, correctBy } from './cause-advice.js';
import { adviseOnMember } from './member-corrections.js';

type Details<Kind extends ServiceDetails['kind']> = ServiceDetails & { readonly kind: Kind };

/** The correction of a cause without details. */
export const adviseById = ({ id }: StartCause): CauseAdvice =>
  id === 'start-pending'
    ? buildStep(knownCauses[id].correction, endProgramCommand('kube-apiserver'))
    : { next: lookUpCause(id).correction ?? '' };

/** Passes the details that are about no service on to `adviseOnMember`. */
export function adviseOnDetails(
  details: CauseDetails,
  cause: StartCause,
  etcd: HostEtcd | undefined,
): CauseAdvice {
  switch (details.kind) {
    case 'failed-service':
      return { next: 'correct the error in its log message' };
    case 'stopped-service':
      return adviseStart(details);
    case 'unloaded-unit':
      return { next: 'reload the units', ...correctBy([reloadUnits]) };
    case 'start-timeout':
      return joinAdvice(
        buildStep(
          'give the start unlimited time, with TimeoutStartSec=0',
          ...addDropIn(details.unit, 'start-timeout', ['TimeoutStartSec=0']),
        ),
      );
    case 'start-limit':
      return buildStep(knownCauses['start-limit'].correction, controlUnits('reset-failed', [details.unit]));
    case 'working-directory':
      return adviseWorkingDirectory(details);
    case 'silent-runtime': {
      const command = controlUnits('restart', [details.unit]);
      return {
        next: 'restart the container runtime',
        ...correctBy([{ text: 'Restart the container runtime', command }]),
      };
    }
    case 'stopped-process':
      return resumeBy([
        { text: `Resume ${details.name}`, command: hostCommand('kill', '-CONT', String(details.pid)) },
      ]);
    case 'frozen-cgroups':
      return resumeBy(details.cgroups.flatMap(planThaw));
    case 'paused-container':
      return { next: 'let the container continue', ...correctBy(supervisorOf(etcd).wake()) };
    case 'kubelet-files':
      return {
        next: addNote(adviseById(cause).next, `the kubelet reads ${safeText(formatList(details.paths))}`),
      };
    case 'expired-kubelet': {
      const renewal = details.node?.hasAuthorityKey
        ? replaceWithRepair('the certificate')
        : renewKubelet(details.node);
      return renewal.commands === undefined ? adviseById(cause) : renewal;
    }
    case 'expired-worker':
      // The commands of the renewal would push the headline off the screen.
      return buildStep(
        'get a new kubelet.conf from a master. The finding kube-certificate-expired has the commands',
        onExamined('triage', '--all'),
      );
    default:
      return adviseOnMember(details, etcd);
  }
}

function adviseStart({ unit, name, isDisabled }: Details<'stopped-service'>): CauseAdvice {
  const start = { text: `Start ${safeText(name)}`, command: controlUnits('start', [unit]) };
  return {
    next: `${isDisabled ? 'enable and ' : ''}start ${safeText(name)}`,
    ...correctBy([...(isDisabled ? [enableUnit(unit)] : []), start]),
  };
}

const adviseWorkingDirectory = ({ unit, isMissing }: Details<'working-directory'>): CauseAdvice =>
  joinAdvice(
    buildStep(
      'see which directory and user the unit has',
      hostCommand('systemctl', 'show', '--property=WorkingDirectory,User', unit),
    ),
    `${isMissing ? 'mount the disk of that directory if it has one, or else create the directory for that user' : 'let that user enter that directory'}. Or correct WorkingDirectory= in the unit`,
  );

const resumeBy = (steps: readonly RemedyStep[]): CauseAdvice => ({
  next: 'let the process continue',
  ...correctBy(steps),
});

const resumeArguments = { ctr: ['-n', 'k8s.io', 'tasks', 'resume'], docker: ['unpause'] };

/** systemd and the runtimes remember that they have frozen a cgroup, so they are asked first. */
function planThaw({ file, thawed, unit, container }: FrozenCgroup): readonly RemedyStep[] {
  if (unit !== undefined) {
    return [{ text: `Thaw ${safeText(unit)}`, command: controlUnits('thaw', [unit]) }];
  }
  const thaw = { text: 'Thaw the cgroup', command: hostCommand('sh', '-c', `echo ${thawed} > "$0"`, file) };
  if (container === undefined) {
    return [thaw];
  }
  const command = hostCommand(container.client, ...resumeArguments[container.client], container.id);
  return [{ text: 'Resume the container, if the runtime has paused it', command, acceptedCodes: [1] }, thaw];
}
