/** Lays out the remedy or the choices of `repair`, in place of a finding's own advice. */

import { dropPeriod } from '../../base/text/sentence.js';
import { type RemedyStep, toCommand } from '../../etcd/distributions/steps/remedy-step.js';
import { editProse, message, type Text } from '../../messages/message.js';
import { nameExaminedCommand, onExamined, type TypedCommand } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { canRepairHost, findLocal } from '../evidence/host/own-member.js';
import type { Examined } from './diagnosis.js';
import { type Correction, type Finding, joinSteps } from './finding.js';
import { isProblem } from './severity.js';

/** A sentence, and the commands that carry it out. */
export interface AdviceItem {
  /** Such as `1.` or `→`. */
  readonly label: string;
  readonly text: Text;
  readonly commands: readonly TypedCommand[];
  /** Lines for a file, which are printed with their own indentation and no other. */
  readonly pasted?: readonly string[];
  /** Set if the command repairs this host. It is the text without any mention of that command. */
  readonly remedy?: string;
  /** Lines with the inspector's shortcuts, which replace commands. */
  readonly shortcuts?: readonly string[];
}

/** Marks a warning that `--yes` does not pass. */
export const doubtSign = '◆';

export const listCorrectionItems = ({ text, pastes }: Correction): readonly AdviceItem[] => [
  { label: '→', text, commands: [] },
  ...pastes.map(({ place, lines }) => ({ label: '', text: `${place}:`, commands: [], pasted: lines })),
];

/**
 * The proposal of `repair` for a finding: a remedy with its steps, or the reason why the operator must choose among
 * options.
 */
export type RepairAdvice = {
  readonly finding: Finding;
  /** A sentence that says what becomes of this host's unfinished repair. Undefined if there is none. */
  readonly note?: string;
  /** The flags of that repair, if the steps need them. */
  readonly flags?: readonly string[];
} & (
  | {
      readonly title: string;
      readonly steps: readonly RemedyStep[];
      /** The warnings of its plan that the operator must decide on. */
      readonly doubts: readonly Text[];
    }
  | {
      readonly reason: Text;
      readonly options: readonly Omit<AdviceItem, 'label'>[];
      readonly isDecided?: boolean;
    }
);

/**
 * True if there is a problem and `repair` would find the same member. The code of the remedies is large, so callers
 * check this before they load it.
 */
export const needsRepairAdvice = ({ headline, observations }: Examined): boolean =>
  isProblem(headline?.severity ?? 'ok') &&
  observations.etcd.host?.isSource === true &&
  canRepairHost(observations.etcd);

/** True for a fault of the cluster as a whole, such as NOSPACE, on a host without a member. Its own commands cure it. */
export const isOfOtherHosts = ({ link }: Finding, evidence: ClusterEvidence): boolean =>
  link === 'consensus' && findLocal(evidence)?.etcd === undefined;

/**
 * Returns the flag by which an option discards writes, such as `--new-cluster`. Undefined if the option has no such
 * flag.
 */
export const findChoiceFlag = ({ commands }: Pick<AdviceItem, 'commands'>): string | undefined =>
  commands.flatMap(({ words }) => words).find((word) => ['--new-cluster', '--from', '--join'].includes(word));

/** Like `findChoiceFlag`, but a command for another host is no choice here. */
export const findOwnChoiceFlag = ({ commands }: Pick<AdviceItem, 'commands'>): string | undefined =>
  findChoiceFlag({ commands: commands.filter((command) => nameExaminedCommand(command) === 'repair') });

/** A remedy with more steps is printed without its commands, because they would not fit on a screen. */
const typedMax = 4;
const listedMax = 8;

const listDoubtItems = (doubts: readonly Text[]): readonly AdviceItem[] =>
  doubts.map((text) => ({ label: doubtSign, text: editProse(text, -1, dropPeriod), commands: [] }));

/**
 * If a faulty edit can be fixed in place, that fix comes first, and `repair` is the alternative.
 * @param isBrief leaves out the steps that the plan of `repair` shows
 */
export function listRepairItems(advice: RepairAdvice, isBrief = false): readonly AdviceItem[] {
  const correction = advice.finding.change?.correction;
  const note = advice.note === undefined ? [] : [{ label: '→', text: advice.note, commands: [] }];
  if (correction === undefined) {
    return [...note, ...listRemedyItems(advice, isBrief)];
  }
  if ('reason' in advice) {
    const [, ...options] = listRemedyItems(advice, isBrief);
    return [
      ...listCorrectionItems(correction),
      { label: '→', text: joinSteps('or take the whole edit out', advice.reason), commands: [] },
      ...options,
    ];
  }
  const text = `Or ${advice.title.replace(/^./u, (letter) => letter.toLowerCase())}, without your edit`;
  return [
    ...listCorrectionItems(correction),
    { label: '→', text, remedy: text, commands: [onExamined('repair')] },
    ...listDoubtItems(advice.doubts),
  ];
}

function listRemedyItems(advice: RepairAdvice, isBrief: boolean): readonly AdviceItem[] {
  if ('reason' in advice) {
    const printed = advice.options.filter(
      (option) => advice.isDecided || findChoiceFlag(option) === undefined,
    );
    const hasRecover = printed.some(({ commands }) => commands.some(({ words }) => words[0] === 'recover'));
    // Options that discard writes are not printed here while the choice is open. `recover` prints them, together with
    // the writes that each one loses.
    const choose = {
      text: 'Here: see the choices, and the writes that each gives up',
      commands: [onExamined('recover')],
    };
    const options = printed.length === advice.options.length || hasRecover ? printed : [...printed, choose];
    return [
      { label: '→', text: advice.reason, commands: [] },
      ...options.map((each) => ({ ...each, label: '-' })),
    ];
  }
  const { title, steps, doubts, note, flags = [] } = advice;
  // Commands that the operator types get none of the waits and checks of `repair`, so they are printed only if none is
  // needed. They would not end an unfinished repair either.
  const canBeTyped =
    note === undefined &&
    doubts.length === 0 &&
    steps.length <= typedMax &&
    steps.every(({ writes }) => !writes) &&
    steps.slice(0, -1).every(({ until }) => !until);
  const numbered = steps.map((step, index) => ({
    label: `${index + 1}.`,
    text: editProse(step.text, -1, dropPeriod),
    commands: canBeTyped ? [toCommand(step)] : [],
  }));
  // The kubectl command that bypasses a broken endpoint is still needed if the steps fail.
  const { link, commands = [] } = advice.finding;
  const around = link === 'endpoint' ? commands.filter(({ words }) => words.includes('--server')) : [];
  const detour =
    around.length > 0 ? [{ label: '→', text: 'Until then, this gets in', commands: around }] : [];
  const offer = [
    ...listDoubtItems(doubts),
    {
      label: '→',
      text: `${title}. This command shows its plan, and asks first`,
      remedy: title,
      commands: [onExamined('repair', ...flags)],
    },
  ];
  if (isBrief) {
    return [...offer, ...detour];
  }
  if (canBeTyped) {
    return [
      ...numbered,
      {
        label: '→',
        text: message`Or run these steps with one command: ${onExamined('repair')}`,
        commands: [],
      },
      ...detour,
    ];
  }
  const shown = steps.length > listedMax ? numbered.slice(0, listedMax - 1) : numbered;
  const more = steps.length - shown.length;
  return [
    ...offer,
    ...shown,
    ...(more === 0 ? [] : [{ label: '', text: `and ${more} more steps`, commands: [] }]),
    ...detour,
  ];
}
