import { parseGoDuration } from '../shared/duration.js';
import { parseBoolean } from './boolean.js';
import { ConfigError } from './errors.js';
import { type ChoiceFlagName, type FlagName, flags } from './flags.js';
import type { Setting, Settings } from './setting.js';
import { type ListenUrl, parseUrls } from './urls.js';

/**
 * Converts settings to typed values. An invalid value is reported with its flag or variable.
 * @throws ConfigError
 */
export class Values {
  readonly #settings: Settings;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  isGiven(name: FlagName): boolean {
    return this.#settings.given.has(name);
  }

  text(name: FlagName): string {
    return this.setting(name).text;
  }

  boolean(name: FlagName): boolean {
    const { source, text } = this.setting(name);
    return parseBoolean(source, text);
  }

  /** Splits the value at its commas, and leaves out empty parts. */
  list(name: FlagName): readonly string[] {
    return this.text(name)
      .split(',')
      .map((part) => part.trim())
      .filter((part) => part !== '');
  }

  /** One of the flag's `choices`. */
  choice<Name extends ChoiceFlagName>(name: Name): (typeof flags)[Name]['choices'][number] {
    const { source, text } = this.setting(name);
    const choices: readonly (typeof flags)[Name]['choices'][number][] = flags[name].choices;
    const found = choices.find((choice) => choice === text);
    if (found === undefined) {
      const known = choices.filter((choice) => choice !== '').join(', ');
      throw new ConfigError(`${source} must be one of ${known}, not "${text}"`);
    }
    return found;
  }

  /** @param least the smallest allowed value */
  integer(name: FlagName, least: number): number {
    const { source, text } = this.setting(name);
    const value = /^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN;
    if (!Number.isSafeInteger(value) || value < least) {
      const range = least === Number.NEGATIVE_INFINITY ? '' : ` of at least ${least}`;
      throw new ConfigError(`${source} must be a whole number${range}, not "${text}"`);
    }
    return value;
  }

  durationMs(name: FlagName): number {
    const { source, text } = this.setting(name);
    const value = parseGoDuration(text);
    if (value === undefined || value < 0) {
      throw new ConfigError(`${source} must be a duration such as 10m or 1.5s, not "${text}"`);
    }
    return value;
  }

  urls(name: FlagName): readonly ListenUrl[] {
    const { source, text } = this.setting(name);
    return text === '' ? [] : parseUrls(source, text);
  }

  /** The given value, or etcd's default. */
  setting(name: FlagName): Setting {
    return this.#settings.given.get(name) ?? { source: `--${name}`, text: flags[name].initial };
  }
}
