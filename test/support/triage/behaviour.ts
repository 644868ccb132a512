/** All that the operator and a script get from one diagnosis, as a text that can be compared. */

import { recoveryLines } from '../../../source/actions/recovery/render-guide.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { adviceJson, chainJson, findingJson } from '../../../source/triage/report/finding-json.js';
import { decideOutcome } from '../../../source/triage/result/outcome.js';
import { isPassed } from '../../../source/triage/result/passed-checks.js';
import { printGuide } from '../printed-plans.js';
import { printLines } from './diagnosis.js';
import type { Example } from './printed-examples.js';

/** A passed check appears only with its code, because most of them are the same in all examples. */
export function describeBehaviour({ diagnosis, advice }: Example): string {
  const { findings, chain } = diagnosis;
  const examined = 'observations' in diagnosis ? diagnosis : undefined;
  const evidence = examined?.observations.etcd;
  const sections = {
    'exit code': examined && [String(decideOutcome(examined, false).exitCode)],
    text: printLines(diagnosis, { advice }),
    chain: [JSON.stringify(chainJson(chain))],
    findings: findings
      .filter((finding) => !isPassed(finding))
      .map((finding) => JSON.stringify(findingJson(finding, noCommandFlags))),
    passed: [
      findings
        .filter(isPassed)
        .map(({ code }) => code)
        .join(' '),
    ],
    remedy: advice && [JSON.stringify(adviceJson(advice, noCommandFlags))],
    recover:
      evidence === undefined || evidence.sqlStore !== undefined
        ? undefined
        : recoveryLines(printGuide(evidence, noCommandFlags, advice)),
  };
  return Object.entries(sections)
    .flatMap(([name, lines]) => (lines === undefined ? [] : [`--- ${name}`, ...lines]))
    .join('\n')
    .replaceAll(/\/[^\s"']*\/etcdscope-host-\w+/gu, '/TREE');
}
