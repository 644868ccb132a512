/** Chooses the source of the settings: flags and variables, or a configuration file. */

import { readBoundedFile, smallFileBytesMax } from '../shared/bounded-read.js';
import { errorMessage } from '../shared/error-message.js';
import { textOfYaml } from '../shared/text-file.js';
import { parseConfigFile } from './config-file.js';
import { ConfigError } from './errors.js';
import { configFilePath, parseSettings } from './parse-settings.js';
import type { Settings } from './setting.js';

/** Flags that count next to a configuration file, because they are typed once. */
const consentFlags: ReadonlySet<string> = new Set(['take-over', 'force-new-cluster']);

/**
 * Reads the settings for the start from flags and variables. As in etcd, a configuration file replaces them
 * all.
 * @throws ConfigError
 */
export async function loadSettings(
  argv: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  signal?: AbortSignal,
): Promise<Settings> {
  const typed = parseSettings(argv, environment);
  const path = configFilePath(typed);
  if (path === undefined || typed.given.has('help') || typed.given.has('version')) {
    return typed;
  }
  let text: string;
  try {
    text = textOfYaml(await readBoundedFile(path, smallFileBytesMax, signal));
  } catch (error) {
    signal?.throwIfAborted();
    const reason = errorMessage(error);
    throw new ConfigError(`cannot read --config-file: ${reason}`);
  }
  const settings = parseConfigFile(text, path);
  const consent = [...typed.given].filter(
    ([name, { source }]) => consentFlags.has(name) && source.startsWith('--'),
  );
  const note = `settings are read from ${path}: other flags and ETCD_ variables are ignored`;
  return {
    ...settings,
    given: new Map([...settings.given, ...consent]),
    notes: [note, ...settings.notes],
  };
}
