import { type CommandFlags, noCommandFlags } from '../../messages/command-flags.js';
import { renderText } from '../../messages/render.js';
import { renderScript } from '../../messages/script.js';
import { nameProcedure, type RecoveryGuide, type RecoveryProcedure } from './outline.js';
import { formatSteps } from './steps.js';

export type RenderedGuide = ReturnType<typeof renderGuide>;

/** Writes the commands of a guide for the caller's shell. */
export function renderGuide(guide: RecoveryGuide, flags: CommandFlags) {
  const renderProcedure = ({ title, steps }: RecoveryProcedure) => ({
    title,
    steps: steps.map(({ text, lines }) => ({
      text: renderText(text, flags),
      lines: renderScript(lines, flags),
    })),
  });
  return {
    ...guide,
    first: guide.first.map((text) => renderText(text, flags)),
    ways: guide.ways.map(renderProcedure),
    restore: guide.restore && renderProcedure(guide.restore),
  };
}

/** The steps already have the caller's flags. */
const listLines = ({ steps }: RecoveryProcedure): readonly string[] =>
  renderScript(formatSteps(steps), noCommandFlags);

/** The whole guide as lines. Commands are not indented, so that they can be copied as they are. */
export function recoveryLines({ title, members, first, ways, restore }: RenderedGuide): readonly string[] {
  const section = (heading: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : ['', `# ${heading}`, ...lines.map((line) => `#   ${line}`)];
  return [
    `# ${title}`,
    ...members.map((line) => `#   ${line}`),
    ...section('First', first),
    ...ways.flatMap((procedure) => ['', `# ${nameProcedure(procedure, ways)}`, '', ...listLines(procedure)]),
    // These steps are comments, so that a pasted guide gives up no write.
    ...section(
      'Only to go back to a backup, and to give up all later writes. BACKUP is its path or URL',
      restore === undefined ? [] : [`# ${restore.title}`, ...listLines(restore).filter(Boolean)],
    ),
  ];
}
