import type { Outcome } from './play-seed.js';
import { kinds } from './scenario.js';

/** Rounds down, so that 100 % means all. */
const percent = (share: number): string => `${Math.floor(share * 1000) / 10} %`;

function formatRow(name: string, outcomes: readonly Outcome[]): string {
  const sum = (count: (outcome: Outcome) => number) => outcomes.reduce((all, each) => all + count(each), 0);
  const cells = [
    name,
    outcomes.length,
    sum(({ hasSalvage }) => Number(!hasSalvage)),
    sum(({ hasSalvage, isComplete }) => Number(hasSalvage && isComplete)),
    sum(({ isExact }) => Number(isExact)),
    percent(sum(({ returned }) => returned) / sum(({ keys }) => keys)),
    percent(Math.min(...outcomes.map(({ returned, keys }) => returned / keys))),
    percent(sum(({ proven }) => proven) / sum(({ keys }) => keys)),
    sum(({ isTraceless }) => Number(isTraceless)),
  ];
  return `| ${cells.join(' | ')} |`;
}

/** Returns the share of the keys that came back, by kind of damage, as Markdown. */
export function formatTable(outcomes: readonly Outcome[]): string {
  const rows: (readonly [string, readonly Outcome[]])[] = [
    ...kinds.map((name) => [name, outcomes.filter(({ kind }) => kind === name)] as const),
    ['**all with a sound base and log**', outcomes.filter(({ hasSoundBase }) => hasSoundBase)],
    ['**all others**', outcomes.filter(({ hasSoundBase }) => !hasSoundBase)],
  ];
  return [
    '| damage | seeds | no damage found | complete | exact | keys back | at worst | proven | loss without a trace |',
    '| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |',
    ...rows.filter(([, some]) => some.length > 0).map(([name, some]) => formatRow(name, some)),
  ].join('\n');
}
