import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { salvageJson } from '../../local/salvage/json.js';
import { listSalvage, outlineSalvage, summarizeSalvage } from '../../local/salvage/text.js';
import { message } from '../../messages/message.js';
import { onExamined, onOtherHost } from '../../messages/typed-command.js';
import type { MaintenancePlan, PlanCheck } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { factsOf } from './own-data.js';
import type { RescueFacts } from './plan-facts.js';
import { namesOf } from './rescue-checks.js';
import { describeData } from './source-data.js';

export function planSalvage(
  salvage: Salvage,
  { listsKeys, includesGuesses }: RescueFacts,
): NonNullable<MaintenancePlan['salvage']> {
  const { guessed, stale, lost, unverified } = salvage.counts;
  const guesses = includesGuesses
    ? 'Guessed keys are included, although they may have been deleted long ago.'
    : 'Guessed keys stay out, because they may have been deleted long ago; --include-guessed keeps them.';
  const notes = [
    ...(guessed > 0 ? [guesses] : []),
    ...(guessed + stale + lost + unverified > 0 && !listsKeys
      ? ['--dry-run --list-keys names all of them.']
      : []),
  ];
  return {
    sections: (listsKeys ? listSalvage : outlineSalvage)(salvage, notes),
    json: salvageJson(salvage),
    keysAtRisk: salvage.isComplete ? undefined : guessed + stale + lost,
  };
}

/** Points out sources that may have better data than the plan's source. */
export function checkSalvage(facts: RescueFacts): readonly PlanCheck[] {
  const { snapshot, source, situation, backups } = facts;
  if (snapshot !== undefined) {
    return checkSnapshotAlone(facts);
  }
  if (source?.salvage?.isComplete !== false) {
    return [];
  }
  const { others } = situation;
  return [
    ...(others.length === 0
      ? []
      : [
          message`${namesOf(others)} may have sound data: run ${onOtherHost('rescue', '--dry-run')} on each host that you can reach, and compare`,
        ]),
    ...backups.problems,
    ...(source.salvage.sources.some(({ kind }) => kind === 'log') && backups.paths.length === 0
      ? [
          'no backup was found here. A backup that the WAL reaches back to restores every key: add --backups PATH',
        ]
      : []),
  ].map(cautionCheck);
}

function checkSnapshotAlone({ snapshot, source, ownData, again }: RescueFacts): readonly PlanCheck[] {
  const own = factsOf(ownData);
  if (source === undefined || own?.salvage === undefined || own.revision <= source.revision) {
    return [];
  }
  const { sources, isComplete } = own.salvage;
  if (sources.every(({ path }) => path === snapshot)) {
    return [];
  }
  const base = sources.find(({ kind }) => kind === 'backup')?.path;
  const flags = again.filter((word) => /^--(?!backups=|skip-hash-check)/u.test(word));
  const command = onExamined('rescue', ...flags, ...(base === undefined ? [] : [`--backups=${base}`]));
  const from = base === undefined ? "this host's damaged files give" : "a backup with this host's WAL gives";
  const quality = isComplete ? '' : ` (${summarizeSalvage(own.salvage)})`;
  return [
    cautionCheck(
      message`the snapshot alone has ${describeData(source)}, but ${from} ${describeData(own)}${quality}. For that, run: ${command}`,
    ),
  ];
}
