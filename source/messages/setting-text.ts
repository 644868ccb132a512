/** Writes one of etcd's settings in the form that a host uses. With a configuration file, etcd ignores flags and variables. */

import { oddKeys, sections } from '../../node-core/shared/config-keys.js';
import { safeText } from '../base/text/safe-text.js';
import type { SettingForm, SettingPlace } from '../host/setting-place.js';
import { variableName } from '../host/setting-sources.js';

export function findKey(flag: string): { readonly section: string; readonly key: string } {
  const [found] = Object.entries({ '': oddKeys, ...sections }).flatMap(([section, keys]) =>
    Object.keys(keys).flatMap((key) => (keys[key] === flag ? { section, key } : [])),
  );
  return found ?? { section: '', key: flag };
}

/** Writes one setting for a sentence: `--name=value`, `ETCD_NAME=value` or `name: value`. */
export function formatSetting(form: SettingForm, flag: string, value = ''): string {
  if (form !== 'key') {
    return `${form === 'flag' ? `--${flag}` : variableName(flag)}${value && `=${value}`}`;
  }
  const { section, key } = findKey(flag);
  return `${key}${value && `: ${value}`}${section && ` under ${section}`}`;
}

/** Also names the file, if the setting has a value. */
export function formatPlacedSetting(place: SettingPlace | undefined, flag: string, value?: string): string {
  const { form = 'flag', exceptions, file } = place ?? {};
  if (exceptions?.includes(flag)) {
    return formatSetting(form === 'flag' ? 'variable' : 'flag', flag, value);
  }
  const text = formatSetting(form, flag, value);
  return value === undefined || file === undefined
    ? text
    : `${form === 'key' ? `"${text}"` : text} in ${safeText(file)}`;
}
