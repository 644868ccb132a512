/** Merges settings under their present names, and notes the settings that are deprecated or have no effect. */

import { parseBoolean } from './boolean.js';
import { ConfigError } from './errors.js';
import { type FlagKind, type FlagName, flags, isFlagName } from './flags.js';
import { hasPeers } from './has-peers.js';
import { findInertFlag, type InertFlag } from './inert-flags.js';
import { findGateOfOldFlag, findPlainName, findRemovalReason } from './old-flags.js';
import type { Setting, Settings } from './setting.js';

const withoutPeers = 'a single member opens its peer port only with --experimental-cluster';

/** Returns the type of a flag's value, for present and older names. Undefined if there is no such flag. */
export function flagKind(name: string): FlagKind | undefined {
  const current = findPlainName(name) ?? name;
  if (isFlagName(current)) {
    return flags[current].kind;
  }
  return findGateOfOldFlag(name) === undefined ? findInertFlag(current)?.kind : 'boolean';
}

/** Collects settings from all sources. A later value replaces an earlier one of the same name. */
export class SettingCollector {
  readonly #given = new Map<FlagName, Setting>();
  readonly #oldGates = new Map<string, Setting>();
  readonly #notes = new Map<string, string>();
  /** Names as written, to detect a flag that is set by both its present and its older name. */
  readonly #written = new Set<string>();

  /** @param name must be known to `flagKind` @throws ConfigError */
  set(name: string, setting: Setting): void {
    const current = findPlainName(name) ?? name;
    this.#written.add(name);
    this.#refuseBothNames(current);
    const gate = findGateOfOldFlag(name);
    const inert = findInertFlag(current);
    if (gate !== undefined) {
      this.#oldGates.set(gate, setting);
      this.#notes.set(name, `--${name} is deprecated: use --feature-gates=${gate}=true instead`);
    } else if (isFlagName(current)) {
      this.#given.set(current, setting);
      this.#noteOldName(name, current);
    } else if (inert !== undefined) {
      this.#noteInert(name, setting, inert);
    }
  }

  /**
   * Reports a flag that older versions of etcd had, so that it does not look like a spelling mistake.
   * @throws ConfigError
   */
  refuseRemoved(name: string, source: string): void {
    const because = findRemovalReason(name);
    if (because !== undefined) {
      throw new ConfigError(`${source} was removed from etcd: ${because}. Remove it`);
    }
  }

  /**
   * Notes a removed setting in a variable or file, and continues as etcd does: such settings are often kept
   * over many versions.
   * @returns false if etcd never had such a setting
   */
  noteRemoved(name: string, source: string): boolean {
    const because = findRemovalReason(name);
    if (because !== undefined) {
      this.#notes.set(name, `${source} has no effect, because it was removed from etcd: ${because}`);
    }
    return because !== undefined;
  }

  note(text: string): void {
    this.#notes.set(text, text);
  }

  finish(): Pick<Settings, 'given' | 'oldGates' | 'notes'> {
    this.#notePeerFlags();
    return { given: this.#given, oldGates: this.#oldGates, notes: [...this.#notes.values()] };
  }

  /** Settings for peers have no effect on a member that runs alone. */
  #notePeerFlags(): void {
    if (hasPeers(this.#given)) {
      return;
    }
    for (const [name, { source, text }] of this.#given) {
      const { group, kind, initial } = flags[name];
      const isDefault =
        kind === 'boolean' ? String(parseBoolean(source, text)) === initial : text === initial;
      if (group === 'Peers' && !isDefault) {
        this.#notes.set(name, `${source} has no effect: ${withoutPeers}`);
      }
    }
  }

  #refuseBothNames(current: string): void {
    const old = `experimental-${current}`;
    if (this.#written.has(old) && this.#written.has(current)) {
      throw new ConfigError(
        `cannot set --${old} and --${current} at the same time, please use --${current} only`,
      );
    }
  }

  #noteOldName(name: string, current: string): void {
    if (name !== current) {
      this.#notes.set(name, `--${name} is deprecated: use --${current} instead`);
    }
  }

  /** Only the last value counts: a flag may reset the value of a variable. */
  #noteInert(name: string, { source, text }: Setting, { kind, initial, whenSet, because }: InertFlag): void {
    const isSwitchedOff =
      kind === 'boolean' ? parseBoolean(source, text) === (initial === 'true') : text === initial;
    this.#notes.delete(name);
    if (isSwitchedOff) {
      return;
    }
    if (whenSet === 'refused') {
      throw new ConfigError(`${source} is not supported: ${because}`);
    }
    this.#notes.set(name, `${source} has no effect: ${because}`);
  }
}
