import type { EtcdVersion } from '../../../support/etcd/etcd-binaries.js';
import type { Terminal } from '../../game-day/operator/terminal.js';
import type { Cell } from '../cell.js';
import type { State } from '../site/state.js';

/** Hazards choose their operations by these traits. */
export type Trait =
  | 'no-prompt'
  /** It reads or changes the keys below /app/. */
  | 'keys'
  /** It works on the files of this host, whichever cluster the connection names. */
  | 'host'
  | 'creates-cluster'
  /** It brings the keys of `backupPath` into production. */
  | 'reads-backup'
  /** It removes old backups from its `output`. */
  | 'removes-backups'
  | 'writes-staging'
  /** Its keys are temporary: after a kill they stay until their lease expires. */
  | 'temporary-keys'
  /** It begins under a NOSPACE alarm. */
  | 'alarm';

/** One way to use a command that changes something. It knows nothing about hazards. */
export interface Operation {
  /** The command, its action, and the flag that sets this operation apart. */
  readonly name: string;
  /** The arguments of etcdscope. */
  readonly line: string;
  readonly traits?: readonly Trait[];
  /** The number of members, if one is not enough. */
  readonly size?: number;
  /** The only version of etcd that it runs on. */
  readonly version?: EtcdVersion;
  /** The file that it writes, or the directory with a final slash. */
  readonly output?: string;
  /** A key that it writes or deletes, if not /app/1. */
  readonly key?: string;
  /** Exit codes that mean success, if not only 0. */
  readonly codes?: readonly number[];
  /** Questions before the plan, with the operator's answers. */
  readonly dialog?: readonly (readonly [question: RegExp, answer: string])[];
  /** The members that are stopped while it runs. */
  readonly stops?: 'all' | 'm1' | 'm3';
  /** True if the plan promises an undo. */
  readonly hasUndo?: boolean;
  /** Facts that it may change to any value. */
  readonly mayChange?: RegExp;
  /** The commands for an undo that the plan only describes in words. */
  listUndoLines?(cell: Cell): readonly string[];
  prepare?(cell: Cell): Promise<unknown>;
  /** Runs after the members have stopped. */
  damage?(cell: Cell): Promise<unknown>;
  /** Called repeatedly while the command runs, until it returns true. */
  accompany?(cell: Cell, terminal: Terminal): Promise<boolean>;
  /** Starts the stopped members again, also after a refusal. */
  resume?(cell: Cell): Promise<unknown>;
  /** The facts that it changes, with their new values. */
  expect?(before: State, cell: Cell): State;
  /** Checks an effect that `expect` cannot state. */
  isDone?(cell: Cell, after: State): boolean | Promise<boolean>;
}

export const hasTrait = ({ traits = [] }: Operation, ...wanted: Trait[]): boolean =>
  wanted.some((trait) => traits.includes(trait));
