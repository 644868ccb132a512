import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { findLogLine } from '../../evidence/facts.js';
import type { StartCause } from '../../evidence/start/cause.js';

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
    details: { kind: 'working-directory', unit, isMissing },
  };
}
