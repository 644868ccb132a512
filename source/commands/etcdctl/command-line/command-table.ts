import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import type { ConnectOptions } from '../../../etcd/connect/options.js';
import type { CommandIo } from '../../shared/command.js';
import type { Flag, Flags } from './flags.js';

/** One run of a command. */
export interface Call {
  /** The full names that lead to the command, without the program's: `['lease', 'grant']`. */
  readonly path: readonly string[];
  readonly operands: readonly string[];
  /** Number of operands before `--`; undefined without `--`. */
  readonly dashAt: number | undefined;
  readonly flags: Flags;
  readonly io: CommandIo;
  /** Replaces the flags of the connection, when one of our own commands runs this command. */
  readonly connection?: ConnectOptions;
  /** Hides a secret value before it is printed, when one of our own commands runs this command. */
  readonly mask?: (kv: KeyValue) => KeyValue;
}

/** A program, a group such as `lease`, or a command. Commands inherit the flags of their program and group. */
export interface CommandTable {
  readonly name: string;
  /** For the help: `KEY [RANGE_END]`. */
  readonly operands?: string;
  readonly summary: string;
  readonly flags?: readonly Flag[];
  readonly commands?: readonly CommandTable[];
  /** Resolves to the exit code, or to nothing for 0. An `ExitError` sets the exit code; any other error gives 1. */
  readonly run?: (call: Call) => Promise<number | undefined> | Promise<void>;
}
