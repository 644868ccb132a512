import { userHome } from '../../base/files/user-home.js';
import { findNearestWord } from '../../base/text/nearest-word.js';
import { safeText } from '../../base/text/safe-text.js';
import { loadSettings, settingsPath } from '../../inspector/config/settings-file.js';
import { type CommandIo, type Invocation, UsageError } from './command.js';
import { write } from './output/write.js';

/** Returns a message for each name that is neither a code nor a rule id. The rules are loaded only if there are names. */
async function describeUnknownNames(names: readonly string[]): Promise<readonly string[]> {
  if (names.length === 0) {
    return [];
  }
  const { etcdRules, kubernetesRules, upgradeRules, listCodes } = await import(
    '../../triage/single-rules.js'
  );
  const rules = [...etcdRules, ...kubernetesRules, ...upgradeRules];
  const known = rules.flatMap((rule) => [rule.id, ...listCodes(rule)]);
  return names
    .filter((name) => !known.includes(name))
    .map((name) => {
      const nearest = findNearestWord(name, known);
      const hint =
        nearest === undefined
          ? 'Triage prints the code after the title of a finding.'
          : `Did you mean ${nearest}?`;
      return `"${safeText(name)}" is not the code of a finding. ${hint}`;
    });
}

/** Reads the settings file. An unknown name in `ignoredFindings` is one of its problems. */
export async function loadCheckedSettings({ env }: CommandIo) {
  const file = settingsPath(env, userHome());
  const { settings, problems } = await loadSettings(file);
  const unknown = await describeUnknownNames(settings.ignoredFindings ?? []);
  return {
    file,
    settings,
    problems: [...problems, ...unknown.map((text) => `${file}, ignoredFindings: ${text}`)],
  };
}

/** Returns the names of `--ignore` and of the setting `ignoredFindings`, and prints the problems of the settings file. */
export async function readIgnoredNames({ repeated, io }: Invocation): Promise<readonly string[]> {
  const given = (repeated?.get('ignore') ?? []).flatMap((list) => list.split(',').map((name) => name.trim()));
  const [unknown] = await describeUnknownNames(given);
  if (unknown !== undefined) {
    throw new UsageError(`--ignore: ${unknown}`);
  }
  const { settings, problems } = await loadCheckedSettings(io);
  await write(io.stderr, problems.map((problem) => `etcdscope: ${safeText(problem)}\n`).join(''));
  return [...given, ...(settings.ignoredFindings ?? [])];
}
