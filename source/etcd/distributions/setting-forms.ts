/** Writes etcd's settings in the form that a host uses. With a configuration file, etcd ignores flags and variables. */

import { takesList } from '../../../node-core/shared/config-keys.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { safeText } from '../../base/text/safe-text.js';
import { findKey, formatSetting } from '../../messages/setting-text.js';
import type { Setting } from './etcd-settings.js';

/** Writes the lines of an environment file, which systemd and a shell read alike. */
export const formatVariables = (settings: readonly Setting[]): readonly string[] =>
  settings.map(([flag, value]) => {
    const text = safeText(value);
    // systemd does not understand the shell's way to put a single quote between single quotes.
    const word = text.includes("'") ? `"${text.replaceAll(/["$`\\]/gu, '\\$&')}"` : shellWord(text);
    return formatSetting('variable', flag, word);
  });

/** Writes the lines of etcd's configuration file. */
export function formatConfigFile(settings: readonly Setting[]): readonly string[] {
  return [...Map.groupBy(settings, ([flag]) => findKey(flag).section)].flatMap(([section, inner]) => {
    const lines = inner.map(
      ([flag, value]) => `${findKey(flag).key}: ${formatYamlValue(flag, safeText(value))}`,
    );
    return section === '' ? lines : [`${section}:`, ...lines.map((line) => `  ${line}`)];
  });
}

/** etcd refuses a value of the wrong type, such as a quoted number, or a number for a text. */
function formatYamlValue(flag: string, value: string): string {
  const quote = (text: string) => `'${text.replaceAll("'", "''")}'`;
  if (takesList(flag)) {
    return `[${value.split(',').map(quote).join(', ')}]`;
  }
  const isText = /^(?:name|auto-compaction-retention|.*-(?:dir|file))$/u.test(flag);
  const isNumberOrSwitch =
    /^(?:[+-]?\d[\d_.]*(?:e[+-]?\d+)?|0x[\da-f]+|true|false|yes|no|on|off|y|n)$/iu.test(value);
  return isNumberOrSwitch && !isText ? value : quote(value);
}
