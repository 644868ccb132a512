/** The result of triage on one host, as an operator reads it. */

import type { TriageFinding } from '../../support/triage/run-triage.js';
import type { Machine } from '../game-day/cluster.js';
import type { Host } from '../game-day/hosts/host.js';
import type { Layout } from '../game-day/layouts/layout.js';
import { stretch } from '../game-day/limits.js';

const errorPath = '/tmp/triage-errors';

/** On a busy machine, these findings are true, and say nothing about the disagreement. */
const overload = /^(?:cpu-shortage|frequent-elections|slow-(?:requests-logged|disk|peer-network|member))$/u;

interface Remedy {
  readonly code: string;
  readonly command?: string;
  readonly steps?: readonly { readonly text: string }[];
  readonly choices?: readonly { readonly text: string; readonly commands: readonly string[] }[];
}

export interface Report {
  readonly machine: Machine;
  /** The exit code, or 0 if the machine's load is the only problem. */
  readonly code: number | null;
  /** The critical findings and the warnings, worst first. Their steps include what `repair` offers. */
  readonly problems: readonly TriageFinding[];
}

/**
 * Triage gets its own session, as a command in a terminal has. An API server that never runs would decide every
 * exit code.
 */
export const formatTriage = ({ hasIdleApiServer }: Layout): string =>
  `setsid --wait etcdscope triage${hasIdleApiServer ? ' --etcd-only' : ''}`;

function addRemedy(finding: TriageFinding, { command, steps = [], choices = [] }: Remedy): TriageFinding {
  const commands = [...(command === undefined ? [] : [command]), ...choices.flatMap((each) => each.commands)];
  const texts = [...steps, ...choices].map(({ text }) => text);
  return {
    ...finding,
    next: [finding.next, ...texts, ...commands].join('\n'),
    commands: [...commands, ...finding.commands],
  };
}

export async function runTriage(layout: Layout, machine: Machine): Promise<Report> {
  const { code, output } = await machine.host.capture(`${formatTriage(layout)} -w json 2>${errorPath}`);
  if (output === '') {
    throw new Error(`triage on ${machine.host.name} ended with ${code}: ${machine.host.read(errorPath)}`);
  }
  const { findings, remedy } = JSON.parse(output) as { findings: TriageFinding[]; remedy?: Remedy };
  const all = findings.filter(({ severity }) => severity === 'critical' || severity === 'warning');
  const isBusy = stretch(1) > 1;
  const problems = all
    .filter((finding) => !(isBusy && overload.test(finding.code)))
    .map((finding) => (finding.code === remedy?.code ? addRemedy(finding, remedy) : finding));
  return { machine, code: all.length > 0 && problems.length === 0 ? 0 : code, problems };
}

/** A member that has never started has no name, so its address stands for it. */
export const mentions = (text: string, { name, address }: Host): boolean =>
  new RegExp(String.raw`\b(?:${name}|${address.replaceAll('.', '[.-]')})\b`, 'u').test(text);

export function formatReport({ problems: [first, ...others] }: Report): string {
  if (first === undefined) {
    return 'no problem';
  }
  return [
    `${first.severity} ${first.code} (${first.subject}): ${first.title}`,
    `  evidence: ${first.evidence}`,
    `  steps: ${first.next}`,
    ...others.map(({ code, title }) => `then ${code}: ${title}`),
  ].join('\n');
}
