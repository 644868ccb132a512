/** Finds the commands in the output of the program, and the hosts to type them on. */

import { findPlace, findSentenceSteps, inlineVariables } from './sentences.js';

export interface Step {
  /** The heading's words about the host, such as `On the host of m2`. Empty for the host that printed the step. */
  readonly place: string;
  /** Each is one command for a shell, and may have several lines. */
  readonly commands: string[];
  /** True if a sentence says to run it as root. */
  readonly asksForRoot?: boolean;
}

interface Printout {
  /** The commands that have lines of their own. */
  readonly steps: readonly Step[];
  /** The commands inside sentences. */
  readonly hints: readonly Step[];
}

/** `triage` indents a finding's commands further than its steps, and ends the finding at the next unindented line. */
const findingTitle = /^[✖▲○●•] /u;
const findingCommand = /^ {7}(\S.*)$/u;
/** A step of a finding that begins with the host of its commands, unless these belong to a later condition. */
const leadingPlace = /^ +\S+ +On (?!.*\. If )[^,:]*/u;

const heading = /^# (?:\d+\. |(?=Here\b|On ))([^:]*)/u;

/**
 * A command begins with a program or a subshell, perhaps after variables. Progress lines and error messages follow a
 * script without a gap.
 */
const commandStart = new RegExp(String.raw`^(?!step \d)${inlineVariables}\(?[a-z[][\w./-]*(?: |$)`, 'u');

/** These sections of a plan say what it does, and how to take it back. They are no advice. */
const descriptions = /^ {2}(?:What happens|Steps|Undo)\b.*(?:\n {3}.*)*|^step \d.*/gmu;

/** Every host still has its unit or manifest, so the operator takes the `rejoin` that is offered in place of a bare etcd. */
const replacedStart =
  /(rejoin.* there instead\.\n(?:#.*\n)*)(?:.*\\\n)?(?:sudo )?etcd \\\n(?:.*\\\n)*.*\n?/gu;

export function readPrintout(output: string): Printout {
  // The ways of a guide are alternatives.
  const [firstWay = ''] = output
    .replaceAll(descriptions, ' ')
    .replaceAll(replacedStart, '$1')
    .split(/^# Way 2 of /mu);
  const steps: Step[] = [];
  let isInScript = false;
  const hints: Step[] = [];
  /** The last line without indentation, and the last line without a command of its own. */
  let [title, prose] = ['', ''];
  for (const line of firstWay.split(/(?<!\\)\n/u)) {
    const place = heading.exec(line)?.[1];
    title = line.startsWith(' ') ? title : line;
    const advice = findingTitle.test(title) ? findingCommand.exec(line)?.[1] : undefined;
    if (advice !== undefined) {
      steps.push({ place: findPlace(leadingPlace.exec(prose)?.[0] ?? '', title), commands: [advice] });
    } else if (isInScript && commandStart.test(line)) {
      steps.at(-1)?.commands.push(line);
    } else if (place !== undefined) {
      steps.push({ place, commands: [] });
    } else {
      prose = line;
      hints.push(...findSentenceSteps(line, title, isInScript ? steps.at(-1)?.place : ''));
    }
    isInScript = place !== undefined || (isInScript && line !== '');
  }
  return { steps: steps.filter(({ commands }) => commands.length > 0), hints };
}

export const hasBegun = ({ output }: { readonly output: string }): boolean => /^step 1 of /mu.test(output);

/** True if a continued repair has failed at once, at a change of the members. No fault of the game explains that. */
export const isStuckContinuation = (output: string): boolean =>
  /^Continue the repair: /mu.test(output) &&
  /^etcdscope: (?:Remove|Add|Promote) m\d/mu.test(output) &&
  !/^step 2 of /mu.test(output);

/** Returns the commands of etcdscope and etcdctl in a section of a plan. A put repeats Undo after its write. */
export function findPlanCommands(output: string, section: 'Undo' | 'Same as'): readonly string[] {
  const sections = output.matchAll(new RegExp(String.raw`^ {2}${section}((?:\n {3}.*)*)`, 'gmu'));
  const body = [...sections].at(-1)?.[1] ?? '';
  const command = new RegExp(
    String.raw`^(?:printf .* \| )?(?:sudo )?${inlineVariables}(?:etcdscope|etcdctl) `,
    'u',
  );
  return body
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => command.test(line));
}

/** Returns the hosts that a step is for. A host that is not in `hosts` does not exist any more. */
export function findHosts<Host extends { readonly name: string; readonly address: string }>(
  { place }: Step,
  here: Host,
  hosts: readonly Host[],
): readonly Host[] {
  const [clause = ''] = place.split(/, (?!m\d)/u);
  const named = /^On (?:the |each )?hosts? (?:of|at) /u.test(clause) ? clause.match(/[\w.]*\w/gu) : null;
  if (named !== null) {
    return hosts.filter(({ name, address }) => named.includes(name) || named.includes(address));
  }
  if (/^On (?:another|(?:each|every|all|the) other)/u.test(clause)) {
    return hosts.filter((host) => host !== here);
  }
  return /^On (?:each|every|all)/u.test(clause) ? hosts : [here];
}
