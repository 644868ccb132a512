import { formatNumber } from '../../../base/text/quantities.js';
import { revisionOf } from '../../../keyspace/history/step-revision.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { describeKubectlTarget } from '../../../messages/kubectl.js';
import { showHistory, stepsMaxDefault } from '../../read/history.js';
import type { Invocation } from '../../shared/command.js';
import { withClient } from '../../shared/connection.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { createPrinter } from '../../shared/output/printer.js';
import { linesText } from '../../shared/output/write.js';
import { findObject, parseObjectName, toKeyInvocation } from './find-object.js';
import { findLastChange, type LastChange } from './last-change.js';
import { describeMirrorPod } from './mirror-pod.js';
import { addKubeFlags, formatRollback, formatUndelete, type OneObject } from './object-command.js';

/** `kube history`: `history` of an object's key, and the command that undoes its last change. */
export function runKubeHistory(typed: Invocation): Promise<number> {
  const invocation = toKeyInvocation(typed, ['json']);
  const name = parseObjectName(invocation.operands);
  const limit = parseCountFlag(invocation.flags, 'limit', stepsMaxDefault, 1);
  return withClient({ ...invocation, canReadFile: true }, async (client, target) => {
    const found = await findObject(name, client, target, invocation);
    const last = await findLastChange(found, invocation.io, limit);
    await showHistory(found.past, found.key, invocation, { layout: 'object' });
    const flags = addKubeFlags(target.commandFlags, invocation);
    const known = last.newest.kind === 'written' ? last.newest.kv : last.deleted;
    const mirror = known && describeMirrorPod(known);
    await createPrinter(invocation).hint(
      linesText(mirror ? [`${mirror}.`] : suggestNext(found.object, last, flags, target.file !== undefined)),
    );
    return 0;
  });
}

function suggestNext(
  object: OneObject,
  { newest, change, earlier }: LastChange,
  flags: CommandFlags,
  isFile: boolean,
) {
  if (newest.kind === 'deleted') {
    // With a file, undelete restores the keys of one revision.
    const moment = isFile ? ['--rev', String(newest.revision - 1)] : [];
    return [
      describeKubectlTarget(flags),
      'To create it again:',
      `  ${formatUndelete(object, flags, ...moment)}`,
    ];
  }
  return earlier === undefined
    ? []
    : [
        describeKubectlTarget(flags),
        `To undo the change of rev ${formatNumber(revisionOf(change))} (an earlier --rev goes back further):`,
        `  ${formatRollback(object, revisionOf(earlier), flags)}`,
      ];
}
