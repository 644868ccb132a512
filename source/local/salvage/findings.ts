import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { message } from '../../messages/message.js';
import { withoutCluster } from '../../messages/typed-command.js';
import type { Finding } from '../../triage/result/finding.js';
import { listGroups, nameGroup, stateNames } from './groups.js';
import { describeSalvage, showKey, summarizeSalvage, uncertainStates } from './text.js';

type UncertainState = (typeof uncertainStates)[number];

declare module '../../triage/result/finding.js' {
  interface RuleLists {
    readonly salvage: readonly {
      readonly id: 'salvage';
      readonly codes: Record<'salvaged-data' | `salvaged-keys-${UncertainState}`, unknown>;
    }[];
  }
}

const meanings: Readonly<Record<UncertainState, string>> = {
  lost: 'they existed, and their values are gone, so they are not shown',
  stale: 'they had these values once, and may have been changed or deleted since',
  guessed:
    'only unreachable pages have them, so they may have been deleted long ago. Only open --include-guessed shows them',
};

/** The maximum number of groups, and of keys, that a finding names. */
const namesMax = 20;

/** Returns the salvage as the findings of the inspector's triage pane. */
export function judgeSalvage(salvage: Salvage): readonly Finding[] {
  const { damage, sources, doubts } = describeSalvage(salvage, Number.POSITIVE_INFINITY);
  const whole: Finding = {
    rule: 'salvage',
    code: 'salvaged-data',
    severity: 'warning',
    subject: 'files',
    title: `salvaged from damaged data: ${summarizeSalvage(salvage)}`,
    why: [...damage, ...doubts].join(' '),
    evidence: sources.join(' '),
    next: message`the files were not changed. ${withoutCluster('open', 'FILE')} | less names all keys that are not proven`,
  };
  const states = uncertainStates.filter((state) => salvage.counts[state] > 0);
  return [whole, ...states.map((state) => judgeState(salvage, state))];
}

function judgeState(salvage: Salvage, state: UncertainState): Finding {
  const groups = listGroups(salvage).filter((group) => group[state] > 0);
  const list = (names: readonly string[], count: number): string =>
    `${names.join(', ')}${count > names.length ? `, and ${formatNumber(count - names.length)} more` : ''}`;
  const groupNames = groups
    .slice(0, namesMax)
    .map((group) => `${nameGroup(group)} (${formatNumber(group[state])})`);
  const keys = list(salvage.keys[state].slice(0, namesMax).map(showKey), salvage.counts[state]);
  return {
    rule: 'salvage',
    code: `salvaged-keys-${state}`,
    severity: 'warning',
    subject: state,
    title: `${formatCount(salvage.counts[state], 'key is', 'keys are')} ${stateNames[state]}`,
    why: meanings[state],
    evidence: `${list(groupNames, groups.length)}: ${keys}`,
    next: '',
  };
}
