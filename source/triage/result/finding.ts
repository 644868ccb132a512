import { capitalize } from '../../base/text/sentence.js';
import { severitySign } from '../../base/text/severity-sign.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import { editProse, joinTexts, type Text } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import type { TypedCommand } from '../../messages/typed-command.js';
import type { CauseId } from '../causes/catalogue.js';
import type { DiffLine } from '../evidence/changes/diff-lines.js';
import { type Facts, formatFacts } from '../evidence/facts.js';
import { buildTitle, type Title } from '../evidence/title.js';
import type { LinkId } from './links.js';
import { isProblem, type Severity, sortWorstFirst } from './severity.js';
import type { Trait } from './traits.js';

/** Each list of rules adds its type here by declaration merging, because this file must not import the rules. */
export interface RuleLists {
  readonly none: readonly never[];
}

type ListedRule = RuleLists[keyof RuleLists][number];
type CodeOf<Rule> = Rule extends { readonly codes: infer Codes } ? keyof Codes & string : never;

export type RuleId = ListedRule['id'];
export type FindingCode = CodeOf<ListedRule> | `${RuleId}-${'ok' | 'unknown'}`;

/** See `Rule`. */
export type RuleScope = 'local-member' | 'host' | 'sql-store';

/** One result of a triage rule: what is wrong, why it matters and what to do next. */
export interface Finding extends Title {
  readonly rule: RuleId;
  /** Names the kind of finding. It never changes, is unique among all rules, and is the anchor in the manual. */
  readonly code: FindingCode;
  /** The traits that the rule declares for this code, and any that the rule adds for this finding. Not in the JSON. */
  readonly traits?: readonly Trait[];
  /** The heading under which a passed check is listed. It is not in the JSON. */
  readonly group?: RuleSubject | undefined;
  /** The scope of its rule. It is not in the JSON. */
  readonly scope?: RuleScope | undefined;
  readonly severity: Severity;
  /** The link of the chain that this problem breaks. */
  readonly link?: LinkId | undefined;
  /** The names of the members it is about as one text, such as `m1 and m2`, or `cluster`. */
  readonly subject: string;
  /** The same names as a list. May be missing when `subject` is a single name. */
  readonly members?: readonly string[];
  /** Set for a warning that the operator has accepted. Its severity is then `ok`. */
  readonly ignored?: true;
  /** Set for a measured cause of slowness. `explainSymptoms` links it to its symptoms. It is not in the JSON. */
  readonly explainsSlowness?: true;
  /** The symptoms because of which this finding was raised from `ok` to a warning. It is not in the JSON. */
  readonly raisedBy?: readonly Finding[];
  /** On a host with several members, the key of the installation that its steps concern. It is not in the JSON. */
  readonly installation?: string | undefined;
  /** The static pod of this host that it is about. It is not in the JSON. */
  readonly program?: string | undefined;
  /** The file or the key that it is about, if its title begins with that path. It is not in the JSON. */
  readonly path?: string | undefined;
  /** The nodes or pods that `subject` names or counts. It is not in the JSON. */
  readonly objectNames?: readonly string[];
  /** The object of Kubernetes that it is about, or the first of several. It is not in the JSON. */
  readonly object?: ObjectName | undefined;
  /**
   * The links whose fault can have caused this problem, because they are seen to fail in a way that reaches its subject.
   * Without it, each earlier link can. It is not in the JSON.
   */
  readonly suspects?: readonly LinkId[];
  /** Set if an upgrade that is under way causes it. It is not in the JSON. */
  readonly followsUpgrade?: true;
  /** Set for an `ok` finding about a fault that is still inside its grace period. It is not in the JSON. */
  readonly isInGrace?: true;
  /** Set for an `ok` finding that is no good news, such as a missing protection. It is not in the JSON. */
  readonly isNeutral?: true;
  /** Set for an `ok` finding that needs an action, so that its commands are shown. It is not in the JSON. */
  readonly awaitsOperator?: true;
  /** The file whose change explains it. */
  readonly change?: FindingChange | undefined;
  /** The id of a `StartCause`. */
  readonly cause?: CauseId;
  /** Replaces the title in the inspector's top line. It is not in the JSON. */
  readonly shortTitle?: Title;
  /** The reason to care. Empty for an ok finding with nothing to add. */
  readonly why: string;
  /** The facts behind it. Empty when the title has them. */
  readonly evidence: Facts;
  /** The next safe steps in words. An empty string when there is nothing to do. */
  readonly next: Steps;
  /** The commands for those steps, in the order to type them. */
  readonly commands?: readonly StepCommand[];
}

/** `kind` is a name that kubectl takes. */
export interface ObjectName {
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
}

/** `laterSteps` counts the steps after the command's own step. It counts from the end, so that earlier steps can be added. */
type StepCommand = TypedCommand & { readonly laterSteps?: number };

/** A sentence, and the commands that carry it out. */
export interface Step {
  readonly text: Text;
  readonly commands: readonly TypedCommand[];
}

export interface FindingChange {
  readonly path: string;
  /** The part of this host that reads the file. */
  readonly program: string;
  /**
   * `cause`: evidence links the change to the fault. `correlation`: only their times match. `not-loaded`: the file is
   * newer than the process that reads it.
   */
  readonly basis: 'cause' | 'correlation' | 'not-loaded';
  /** Wall times in milliseconds. */
  readonly changedAtMs: number | undefined;
  readonly workedUntilMs?: number | undefined;
  readonly lines: readonly DiffLine[];
  /**
   * Set if the edit can be fixed in place. It is then the first step of the finding, and the other steps are an
   * alternative.
   */
  readonly correction?: Correction | undefined;
}

/** Says how to fix a faulty edit of a file without reverting the edit. */
export interface Correction {
  readonly text: string;
  /** Lines for the file, with their indentation there. */
  readonly pastes: readonly { readonly place: string; readonly lines: readonly string[] }[];
}

export function isAbout({ subject, members }: Finding, name: string): boolean {
  return subject === name || members?.includes(name) === true;
}

/**
 * A text is one step, with its explanation or its alternatives. A list is actions to do one after the other, and is
 * printed with numbers. A template string would join a list with commas: use `joinSteps`.
 */
export type Steps = Text | readonly Text[];

export type Advice = Pick<Finding, 'next' | 'commands'>;

export const listSteps = (...parts: readonly (Steps | undefined)[]): readonly Text[] =>
  parts.flatMap<Text>((part) => part ?? []).filter((step) => step !== '');

/** Puts each command below its step. Commands without any step get a step without a text. */
export function toSteps({ next, commands = [] }: Advice): readonly Step[] {
  const listed = listSteps(next);
  const texts = listed.length === 0 && commands.length > 0 ? [''] : listed;
  return texts.map((text, index) => ({
    text,
    commands: commands.filter(({ laterSteps = 0 }) => Math.max(0, texts.length - 1 - laterSteps) === index),
  }));
}

/** The commands of a step without a text follow the step before it. */
export function toAdvice(steps: readonly Step[]): Required<Advice> {
  const countLater = (index: number): number =>
    steps.slice(index + 1).filter(({ text }) => text !== '').length;
  return {
    next: listSteps(steps.map(({ text }) => text)),
    commands: steps.flatMap(({ commands }, index) => {
      const laterSteps = countLater(index);
      return commands.map((command: StepCommand) =>
        (command.laterSteps ?? 0) === laterSteps ? command : { ...command, laterSteps },
      );
    }),
  };
}

/** Capitalizes the text, unless it begins with the name of a program or continues a sentence with "and". */
export const startSentence = <T extends Text>(text: T) =>
  editProse(text, 0, (prose) =>
    /^(?:etcd|kube|and )/u.test(prose) ? prose : capitalize(prose),
  ) as T extends string ? string : Text;

export const joinSteps = (...parts: readonly (Steps | undefined)[]): Text =>
  joinTexts(
    listSteps(...parts).map((step, index) => (index === 0 ? step : startSentence(step))),
    '. ',
  );

/** Returns the next steps and their commands as one text. */
export function nextText({ next, commands = [] }: Advice, flags: CommandFlags): string {
  const lines = commands.map((command) => commandText(command, flags));
  return [renderText(joinSteps(next), flags), lines.join('; ')].filter((part) => part !== '').join(': ');
}

/**
 * Accepts the warnings whose code or rule is in `names`, and the causes that are warnings only because of them. Critical
 * and unknown findings are never ignored, so that neither an outage nor a check that could not run can look healthy.
 */
export function ignoreWarnings(findings: readonly Finding[], names: readonly string[]): readonly Finding[] {
  const isAccepted = (finding: Finding): boolean =>
    finding.severity === 'warning' &&
    (isNamed(finding, names) || finding.raisedBy?.every(isAccepted) === true);
  return sortWorstFirst(
    findings.map((finding) =>
      isAccepted(finding)
        ? { ...finding, severity: 'ok', ignored: true, ...buildTitle('ignored', finding.title) }
        : finding,
    ),
  );
}

export const isNamed = ({ code, rule }: Finding, names: readonly string[]): boolean =>
  names.includes(code) || names.includes(rule);

/** The code of a problem, also of an ignored problem. The codes of other findings are only in the JSON. */
export const findShownCode = ({ severity, ignored, code }: Finding): string | undefined =>
  isProblem(severity) || ignored ? code : undefined;

const joinedMax = 3;

/** Joins findings that could not be judged for the same reason, so that it is read once. */
export function joinUnknown(findings: readonly Finding[]): readonly Finding[] {
  const canJoin = ({ severity, next }: Finding): boolean => severity === 'unknown' && next === '';
  const alike = Map.groupBy(findings.filter(canJoin), ({ evidence }) => formatFacts(evidence));
  return findings.flatMap((finding) => {
    const group = (canJoin(finding) ? alike.get(formatFacts(finding.evidence)) : undefined) ?? [finding];
    if (group.length === 1) {
      // Callers recognize a finding by its identity.
      return [finding];
    }
    const titles = group.map((each) => each.title);
    const more = titles.length - joinedMax;
    const title =
      more > 1 ? `${titles.slice(0, joinedMax).join(', ')} and ${more} more checks` : titles.join(', ');
    return group[0] === finding ? [{ ...finding, ...buildTitle(title) }] : [];
  });
}

/** The heading under which the passed checks of a rule are listed. */
export type RuleSubject =
  | ('store' | 'members' | 'Raft' | 'storage' | 'latency' | 'processes' | 'TLS')
  | ('API' | 'control' | 'nodes' | 'objects');

export const wholeCluster = 'cluster';

/** A remark is an `ok` finding that is worth showing, because it has an explanation in `why`. */
export function isRemark({ severity, why }: Finding): boolean {
  return severity === 'ok' && why !== '';
}

/** The green sign is only for a passed check. A remark, a neutral fact and an ignored warning get a neutral sign. */
export const findSign = (finding: Finding): ReturnType<typeof severitySign> =>
  isRemark(finding) || finding.ignored || finding.isNeutral
    ? { text: '•', tone: 'plain' }
    : severitySign(finding.severity);

/** Returns a key that identifies a fault across probes. It omits the title, because the figures in a title change. */
export const identifyFault = ({ code, cause, subject, severity }: Finding): string =>
  [code, cause, subject, severity].join();

/**
 * Returns the finding in `explained` that is about the same fault and names the changed file, or else `finding` itself.
 */
export const findExplained = <Found extends Finding>(
  finding: Found,
  explained: readonly Finding[] = [],
): Found | Finding => explained.find((each) => identifyFault(each) === identifyFault(finding)) ?? finding;
