import type { ShortcutRefusal } from '../../../keymap/binding.js';
import type { AppEvent, AppState } from '../../reduce.js';
import type { Syntax } from './parse-arguments.js';

/** A command that the palette runs by name. */
export interface Command {
  readonly name: string;
  /** Other names for the command, which the palette does not list separately. */
  readonly aliases?: readonly string[];
  /** The argument, with a label such as `PREFIX`. Left out if the command takes none. */
  readonly argument?: {
    readonly label: string;
    readonly isRequired: boolean;
    /** All allowed values, if there are only a few. */
    readonly values?: readonly string[];
    /** Returns examples of values. Others are allowed, too. */
    readonly suggestValues?: (state: AppState) => readonly string[];
    /** The event that loads the values to suggest. It is sent when the operator begins the argument. */
    readonly valuesRequest?: AppEvent;
  };
  /** Set if the command takes the arguments of its twin on the command line. */
  readonly syntax?: Syntax;
  readonly description: string;
  /** The labels of the keys that do the same; empty or left out if there are none. */
  readonly keys?: string;
  /** True if it changes the cluster, a process or a file, at once or after a plan. A near match does not run it. */
  readonly isChange?: boolean;
  /**
   * Set if it is listed only where there is Kubernetes. A command for an `object` also runs on a value under
   * any prefix.
   */
  readonly needs?: 'registry' | 'object' | undefined;
  /** Returns false where the command does not exist. Left out for commands that always exist. */
  readonly isOffered?: ((state: AppState) => boolean) | undefined;
  /** Returns false where the palette shows the command only for its whole name. Left out for listed commands. */
  readonly isListed?: (state: AppState) => boolean;
  /** Returns why the command cannot run now, or undefined if it can. */
  readonly disabled?: ((state: AppState, argument?: string) => ShortcutRefusal | undefined) | undefined;
  /** @throws ArgumentError */
  readonly run: (state: AppState, argument: string) => readonly AppEvent[];
}
