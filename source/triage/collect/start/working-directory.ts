import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { findLogLine } from '../../evidence/facts.js';
import type { StartCause } from '../../evidence/start/cause.js';
import { buildStep, joinAdvice } from '../../rules/advice.js';

/** Corrects systemd's status 200/CHDIR, whose message names the program and not the directory that is at fault. */
export function explainWorkingDirectory(logged: StartCause, etcd: HostEtcd): StartCause {
  const { unit } = supervisorOf(etcd);
  const line = findLogLine(logged.evidence);
  if (unit === undefined || logged.concerns !== 'host' || !line.includes('at step CHDIR')) {
    return logged;
  }
  const isMissing = line.includes('No such file or directory');
  return {
    ...logged,
    title: `the WorkingDirectory of its unit ${isMissing ? 'is missing' : 'cannot be entered'}`,
    ...joinAdvice(
      buildStep(
        'see which directory and user the unit has',
        hostCommand('systemctl', 'show', '--property=WorkingDirectory,User', unit),
      ),
      `${isMissing ? 'mount the disk of that directory if it has one, or else create the directory for that user' : 'let that user enter that directory'}. Or correct WorkingDirectory= in the unit`,
    ),
  };
}
