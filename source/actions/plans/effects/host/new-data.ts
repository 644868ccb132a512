import type { KeyCheck } from '../../../../etcd/distributions/key-check.js';
import { explainDataInLayer } from '../../../../etcd/distributions/runner-name.js';
import { findAbsentMounts } from '../../../../host/absent-mounts.js';
import { message } from '../../../../messages/message.js';
import { onExamined } from '../../../../messages/typed-command.js';
import { explainAbsentMounts } from '../../../../triage/advise.js';
import { formatFacts } from '../../../../triage/evidence/facts.js';
import { examineDirectories } from '../../../../triage/probe-host.js';
import type { PlanCheck } from '../../plan.js';
import { cautionCheck, doubtCheck, failCheck, passCheck } from '../../plan-checks.js';
import type { HostContext, HostEffectOf } from './context.js';

export async function checkNewData(
  { keys }: HostEffectOf<'replaces-data'>,
  { files, etcd, nowMs, leavesStopped = false }: HostContext,
): Promise<readonly PlanCheck[]> {
  const inLayer = explainDataInLayer(etcd);
  if (inLayer !== undefined) {
    return [failCheck(inLayer)];
  }
  const absent = await findAbsentMounts(files, etcd ?? {});
  const hidden = etcd === undefined ? [] : (await examineDirectories(files, etcd, nowMs)).causes;
  return [
    ...hidden.map(({ title, evidence }) =>
      cautionCheck(
        message`the member’s data may be intact, because ${title}: ${formatFacts(evidence)}. Follow the steps of ${onExamined('triage')} first`,
      ),
    ),
    ...(absent.length === 0 ? [] : [failCheck(explainAbsentMounts(absent))]),
    ...(keys === undefined || keys.result === 'plain' || keys.seemsPlain === true
      ? []
      : [judgeKeys(keys, leavesStopped)]),
  ];
}

const detailsMax = 4;

/** Unreadable values do not refuse the plan, because the backup may be all that is left. */
function judgeKeys({ result, details, lacksConfiguration }: KeyCheck, leavesStopped: boolean): PlanCheck {
  const more = details.length > detailsMax ? [`${details.length - detailsMax} more groups of values`] : [];
  const text = [...details.slice(0, detailsMax), ...more].join('; ');
  if (result === 'readable') {
    return passCheck(`${text} of the backup`);
  }
  if (result !== 'unreadable' && lacksConfiguration !== true) {
    return cautionCheck(`not checked whether the API servers can decrypt the backup: ${text}`);
  }
  const warning = `the API server of this host cannot decrypt or read the backup: ${text}. One such value keeps it from becoming ready. First add the providers from the time of the backup to its EncryptionConfiguration, after the current providers. Plaintext needs "identity: {}"`;
  // A script may restore the configuration after the data, and before the start.
  return leavesStopped ? cautionCheck(warning) : doubtCheck('unreadable-values', warning);
}
