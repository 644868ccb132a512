import { message } from '../../../../messages/message.js';
import { onExamined } from '../../../../messages/typed-command.js';
import { formatFacts } from '../../../../triage/evidence/facts.js';
import { examineOpenFiles } from '../../../../triage/probe-host.js';
import type { PlanCheck } from '../../plan.js';
import { failCheck } from '../../plan-checks.js';
import type { HostContext } from './context.js';

/** A member whose open files are not the configured files comes back from a restart without its writes. */
export async function checkOpenData({ files, etcd, nowMs }: HostContext): Promise<readonly PlanCheck[]> {
  const causes = etcd === undefined ? [] : (await examineOpenFiles(files, etcd, nowMs)).causes;
  return causes.map(({ evidence }) =>
    failCheck(
      message`a restart of etcd would lose writes: ${formatFacts(evidence)}. Follow the steps of ${onExamined('triage')} first`,
    ),
  );
}
