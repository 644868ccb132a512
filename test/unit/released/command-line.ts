/** Gives the present parsers everything that the last release's help offered. No command runs. */

import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { parseSettings } from '../../../node-core/config/parse-settings.js';
import { listFlags, parseCommandLine } from '../../../source/commands/choose-command.js';
import type { CommandTable } from '../../../source/commands/etcdctl/command-line/command-table.js';
import { addCompletion } from '../../../source/commands/etcdctl/command-line/completion.js';
import * as dropIn from '../../../source/commands/etcdctl/command-line/parse.js';
import { etcdctlTable } from '../../../source/commands/etcdctl/table.js';
import { etcdutlTable } from '../../../source/commands/etcdutl/table.js';
import { listExitCodes } from '../../../source/commands/program/help.js';
import { findCommand, loadInspector } from '../../../source/commands/registry.js';
import type { Command } from '../../../source/commands/shared/command.js';
import { splitCommands } from '../../../source/host/shell-words.js';
import { type HelpPage, listActions, nameExitCode, parseHelpPages, type ReleasedFlag } from './help-pages.js';
import type { Check } from './release.js';

const dropInTables: Readonly<Record<string, CommandTable>> = { ctl: etcdctlTable, utl: etcdutlTable };

/** The flags that an action no longer takes. Each has an upgrade step in the changelog. */
const withdrawn: readonly string[] = [];

export const checkHelp: Check = async (release, file) => {
  const pages = parseHelpPages(release.read(file));
  assert.ok(pages.length > 20, 'the pages were not recognized');
  const breaks: string[] = [];
  for (const page of pages) {
    await checkPage(page).catch((error) => breaks.push(`etcdscope ${page.name}: ${error.message}`));
  }
  assert.deepEqual(breaks, []);
};

async function checkPage(page: HelpPage): Promise<void> {
  const command = await (page.name === '' ? loadInspector() : findCommand(page.name)?.load());
  assert.ok(command, 'the command is gone');
  for (const alias of page.aliases) {
    assert.equal(findCommand(alias)?.name, command.name, `the alias ${alias} is gone`);
  }
  const exitCodes = listExitCodes(command).map((row) => nameExitCode(row, page.actions));
  for (const code of page.exitCodes) {
    const [number] = code.split(' ');
    const isKept = exitCodes.some((each) => each === code || each === number || each.startsWith(`${code} `));
    assert.ok(isKept, `the exit code ${code} is gone`);
  }
  const table = dropInTables[page.name];
  if (table !== undefined) {
    checkDropIn(page, addCompletion(table));
  } else if (page.name === 'node') {
    for (const { name, value } of page.flags) {
      parseSettings([`--${name}=${value}`], {});
    }
  } else {
    await checkOwnCommand(page, command);
  }
  for (const argv of page.examples.flatMap(listCommandLines)) {
    await parse(argv);
  }
}

const parse = (argv: readonly string[]) => parseCommandLine(argv, { stderr: new PassThrough() });

/** Lists the arguments of each etcdscope command in a shell line. */
const listCommandLines = (line: string): readonly (readonly string[])[] =>
  [...splitCommands(line.replace(/^source <\((.*)\)$/u, '$1').replace(/ \d?[<>]+ ?\S+/gu, ''), new Map())]
    .map((words) => (words[0] === 'sudo' ? words.slice(1) : words))
    .flatMap(([program, ...argv]) => (program === 'etcdscope' ? [argv] : []));

async function checkOwnCommand(page: HelpPage, command: Command): Promise<void> {
  for (const action of page.actions) {
    assert.ok(listActions(command.operands).includes(action), `the action ${action} is gone`);
  }
  // The help of `--if-rights` has a placeholder, although the flag takes only a few values.
  const makeValue = (placeholder: string) => (placeholder === 'RIGHTS' ? 'none' : placeholder);
  for (const flags of spellFlags(page.flags, makeValue)) {
    await parse([...(page.name === '' ? [] : [page.name]), ...new Set([...flags, '--help'])]);
  }
  for (const { name, short, actions, variable } of page.flags) {
    const flag = listFlags(command).findLast((each) => each.name === name);
    assert.ok(flag, `--${name} is gone`);
    assert.ok(short === undefined || flag.short === short, `-${short} no longer means --${name}`);
    assert.ok(
      variable === undefined || flag.environment === variable,
      `${variable} no longer sets --${name}`,
    );
    const lost = actions.filter(
      (action) =>
        flag.actions?.includes(action) === false && !withdrawn.includes(`${page.name} ${action} --${name}`),
    );
    assert.ok(lost.length === 0, `${lost} no longer takes --${name}`);
  }
}

function checkDropIn(page: HelpPage, table: CommandTable): void {
  for (const action of page.actions) {
    const { command, unknown } = dropIn.findCommand(table, action.split(' '));
    assert.ok(unknown === undefined && command.run !== undefined, `the command ${action} is gone`);
  }
  const specs = [...dropIn.listFlags([table]), dropIn.helpFlag];
  for (const flags of spellFlags(page.flags, (placeholder) => (placeholder === 'DURATION' ? '1s' : '1'))) {
    dropIn.parseArguments(flags, specs);
  }
  for (const { name, short } of page.flags) {
    const isKept = short === undefined || specs.some((flag) => flag.name === name && flag.short === short);
    assert.ok(isKept, `-${short} no longer means --${name}`);
  }
}

/** Returns a list of arguments with all flags, and more lists for their further choices. */
function spellFlags(
  flags: readonly ReleasedFlag[],
  makeValue: (placeholder: string) => string,
): readonly (readonly string[])[] {
  const spellings = flags.map(({ name, value }) =>
    value === undefined ? [`--${name}`] : value.split('|').map((each) => `--${name}=${makeValue(each)}`),
  );
  const length = Math.max(...spellings.map((each) => each.length));
  return Array.from({ length }, (_, index) => spellings.flatMap((each) => each[index] ?? []));
}
