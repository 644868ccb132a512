/** Plans and guides as the operator reads them. */

import type { KeyCounts } from '../../source/actions/recovery/different-data.js';
import { describeRecovery } from '../../source/actions/recovery/guide.js';
import { renderGuide } from '../../source/actions/recovery/render-guide.js';
import { describeNewHost } from '../../source/etcd/distributions/new-member.js';
import { findRecoveryProcedure } from '../../source/etcd/distributions/registry.js';
import { type CommandFlags, noCommandFlags } from '../../source/messages/command-flags.js';
import { renderPlain } from '../../source/messages/render.js';
import { renderScript, type Script } from '../../source/messages/script.js';

type GuideArguments = Parameters<typeof describeRecovery>;

export const printGuide = (
  evidence: GuideArguments[0],
  flags: CommandFlags,
  advice?: GuideArguments[1],
  keyCounts?: KeyCounts,
) => renderGuide(describeRecovery(evidence, advice, keyCounts), flags);

export const printScript = (script: Script = [], flags = noCommandFlags): readonly string[] =>
  renderScript(script, flags);

export const printNewHost = (...given: Parameters<typeof describeNewHost>) =>
  printScript(describeNewHost(...given));

export function printProcedure(...given: Parameters<typeof findRecoveryProcedure>) {
  const procedure = findRecoveryProcedure(...given);
  return (
    procedure && {
      ...procedure,
      steps: procedure.steps.map(({ text, lines }) => ({
        text: renderPlain(text),
        lines: printScript(lines),
      })),
    }
  );
}
