import type { Readable, Writable } from 'node:stream';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { PlanResult } from '../../actions/plans/plan.js';
import type { MaintenancePorts } from '../../actions/plans/run.js';
import type { RepairScreen } from '../../actions/repair/screen.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { FlagName } from './flag-name.js';

/** A flag as data: parsing, `--help` and shell completion are made from it. */
export interface FlagSpec {
  /** Without dashes, in etcdctl's spelling: `write-out`. */
  readonly name: FlagName;
  readonly short?: string;
  readonly type: 'string' | 'boolean';
  /**
   * The value's name in the help, such as `REVISION`. The shell completes the names that `program/completion`
   * knows: `FILE`, `DIR`, `CONTEXT`, `KIND` and others. `KIND[,KIND]` is a list.
   */
  readonly placeholder?: string;
  readonly description: string;
  /** Any case is accepted. */
  readonly choices?: readonly string[];
  /** Further spellings of choices, such as `small` for `s`. */
  readonly synonyms?: Readonly<Record<string, string>>;
  /** True for a switch that is turned off with `=false`. Its value is then `false`, not absent. */
  readonly isOnByDefault?: boolean;
  /** True if the value may be empty. */
  readonly canBeEmpty?: boolean;
  /** True if the flag can be given several times. `Invocation.repeated` has all its values. */
  readonly isRepeatable?: boolean;
  /** The actions (first operands) that take this flag, such as `restore`; all actions when left out. */
  readonly actions?: readonly string[];
  /** Replaces `description` on the help page of an action, for which the flag means something else. */
  readonly actionDescriptions?: Readonly<Record<string, string>>;
  /** The environment variable that is read when the flag is not given. */
  readonly environment?: string;
}

/** Values by flag name, only for flags that were given. A flag that is off is absent, unless it overrides a variable. */
export interface FlagValues extends Iterable<[string, string | boolean]> {
  readonly has: (name: FlagName) => boolean;
  readonly get: (name: FlagName) => string | boolean | undefined;
}

/** A `Writable` whose methods are hidden, so that only the functions of `output/write.ts` can write to it. */
export interface OutputStream extends Pick<Writable, 'writable'> {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
}

/** The I/O of a command: everything that it reads, writes or waits for. */
export interface CommandIo {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Fires when the operator asks the command to stop (Ctrl-C, SIGTERM, SIGHUP, a closed pipe). */
  readonly signal: AbortSignal;
  /** Wall time, milliseconds. */
  readonly now: () => number;
  /** Set if the inspector runs the command. It gets the plan, the questions and the progress. */
  readonly screen?: RepairScreen | undefined;
}

export interface Invocation {
  /** The command's name; empty for the inspector. */
  readonly name?: string;
  readonly operands: readonly string[];
  readonly flags: FlagValues;
  /** All values of the repeatable flags, by name. `flags` has only the first of each. */
  readonly repeated?: ReadonlyMap<FlagName, readonly string[]>;
  /** The arguments after the command's name, unparsed, for commands that take another program's flags. */
  readonly rest: readonly string[];
  readonly io: CommandIo;
  /** Runs another command line: the one that was meant, or the inspector's repair with I/O of its own. */
  readonly runInstead?: (argv: readonly string[], io?: CommandIo) => Promise<number>;
  /** Set if the command is a step of a repair, which then shows or runs the checked plan. */
  readonly takePlan?: (planned: PlanResult, ports: MaintenancePorts) => Promise<void>;
  /** Wall time of that repair's plan. Paths with a time in their name use it, so that plan and run agree. */
  readonly plannedAtMs?: number | undefined;
  /** Aborted when that repair ends. */
  readonly repairEnd?: AbortSignal;
  /** Set by `withConsistency`. `withClient` applies it to each client of a live cluster. */
  readonly wrapClient?: (client: EtcdClient, commandFlags: CommandFlags) => EtcdClient;
}

/** Command lines, each with what it does. */
export type Examples = Readonly<Record<string, string>>;

export interface ExitCode {
  readonly code: number;
  readonly meaning: string;
  /** The action that it applies to, such as `drill`; all actions when left out. */
  readonly action?: string;
}

export interface Command {
  readonly name: string;
  readonly aliases?: readonly string[];
  /** One line for the list of commands, of at most 65 characters. */
  readonly summary: string;
  /** Sentences that follow the summary in the command's own help. */
  readonly description?: string;
  /** `KEY [RANGE_END]`; empty when it takes none. */
  readonly operands: string;
  /** One line for each action, such as `get` of `kube`. Each of them then has a help page of its own. */
  readonly actionSummaries?: Readonly<Record<string, string>>;
  /** Set these only if they differ from what `operands` shows. They do not apply to a raw command. */
  readonly minOperands?: number;
  readonly maxOperands?: number;
  /** The command's own flags. The connection flags are added unless `connects` is false. */
  readonly flags: readonly FlagSpec[];
  readonly connects?: boolean;
  /** True when the command parses its own arguments, from `rest`. */
  readonly raw?: boolean;
  /** The flags of a raw command, which parses them itself: for the shell's completion and the manual. */
  readonly loadRawFlags?: () => Promise<readonly FlagSpec[]>;
  readonly examples: Examples;
  /** Exit codes that mean more than success (0) and failure (1). */
  readonly exitCodes?: readonly ExitCode[];
  /** True when the command only prints a list, so that a reader such as `head` may stop it with exit code 0. */
  readonly isListing?: (operands: readonly string[]) => boolean;
  /** True when the command waits for events until it is stopped, so that its silence gets no progress line. */
  readonly isOpenEnded?: (invocation: Pick<Invocation, 'operands' | 'flags'>) => boolean;
  /** @returns the exit code. Failures that end the command are thrown. */
  run(invocation: Invocation): Promise<number>;
}

/** Returns the smallest and the largest number of operands that a command takes. */
export function countOperands(command: Pick<Command, 'operands' | 'minOperands' | 'maxOperands'>) {
  const forms = command.operands.split(' | ');
  const count = (form: string): number => form.match(/\S+/gu)?.length ?? 0;
  return {
    min: command.minOperands ?? Math.min(...forms.map((form) => count(form.replace(/\[.*\]\S*/u, '')))),
    max:
      command.maxOperands ??
      (command.operands.includes('...') ? Number.POSITIVE_INFINITY : Math.max(...forms.map(count))),
  };
}

/** The command line is wrong. `message` says what to write instead. Exit code 64. */
export class UsageError extends ExpectedError {
  override readonly name = 'UsageError';
}

/** Returns undefined for a flag that is missing or empty. */
export function parseTextFlag(flags: FlagValues, name: FlagName): string | undefined {
  const value = flags.get(name);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** Returns the number of operands before `--`; undefined without `--`. */
export const findDashes = ({ rest, operands }: Invocation): number | undefined =>
  rest.includes('--') ? operands.length - (rest.length - rest.indexOf('--') - 1) : undefined;
