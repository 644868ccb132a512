/** The way out of a copy whose source has lost data, so that the target may have the only copy. */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { hexId } from '../../base/text/quantities.js';
import { chain } from '../../etcd/distributions/procedures/script.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { formatForRoot } from '../../messages/command-text.js';
import type { Script } from '../../messages/script.js';
import { onExamined } from '../../messages/typed-command.js';
import { formatSteps } from '../recovery/steps.js';
import { markName } from './copy-mark.js';

/** The arguments that the operator types to reach the source, and to repeat the copy. */
export interface CopyCommands {
  readonly source: CommandFlags;
  /** The arguments of this copy, without `--replace` and the source's connection. */
  readonly again: readonly string[];
}

export interface LostSource {
  readonly commands: CopyCommands;
  readonly sourcePrefix: ByteString;
  readonly targetPrefix: ByteString;
  readonly targetRevision: number;
  /** True if the target has objects of Kubernetes, which must go through an API server. */
  readonly hasTargetObjects: boolean;
}

/** No step replaces or deletes a key of the operator. The mark guards the target until the source has its keys again. */
export function describeWayBack(facts: LostSource, targetClusterId: bigint): Script {
  const { commands, sourcePrefix, targetPrefix, targetRevision } = facts;
  // The plan is rendered for the target, so these commands bring their own connection.
  const onSource = (...words: readonly string[]) => formatForRoot(onExamined(...words), commands.source);
  const file = `copy-target-${hexId(targetClusterId)}-${targetRevision}.db`;
  const save = { text: 'Here: save the target', lines: [onExamined('snapshot', 'save', file)] };
  // `undelete` cannot rename keys.
  if (sourcePrefix !== targetPrefix || facts.hasTargetObjects) {
    return formatSteps([save]);
  }
  const mark = formatKey(targetPrefix + markName);
  return formatSteps([
    save,
    {
      text: 'Here: unless the source was set back on purpose or is the wrong cluster, give it the keys that it lacks, and copy again',
      lines: chain(
        onSource(
          'undelete',
          '--prefix',
          ...formatKey(sourcePrefix),
          `--file=${file}`,
          '--allow-other-cluster',
        ),
        onSource('del', ...mark),
        onExamined('del', ...mark),
        onSource(...commands.again),
      ),
    },
  ]);
}

const formatKey = (key: ByteString): readonly string[] =>
  /^(?!-)[ -[\]-~]*$/u.test(key) ? [key] : ['--hex', Buffer.from(toBytes(key)).toString('hex')];
