/** The commands that messages suggest, before the flags of the connection are added. */

import { shellWord } from '../../node-core/shared/shell-word.js';
import { type ByteString, toBytes } from '../base/bytes/byte-string.js';
import { keyText, safeText } from '../base/text/safe-text.js';
import type { HostLog } from '../host/logs/log-source.js';

/** A program and its arguments, which need no shell. */
export interface HostCommand {
  readonly program: 'host';
  readonly words: readonly string[];
  /** Set by the builders of `operations.ts`. */
  readonly operation?: Operation;
}

export type UnitVerb =
  | 'start'
  | 'restart'
  | 'try-restart'
  | 'stop'
  | 'kill'
  | 'thaw'
  | 'enable'
  | 'reset-failed'
  | 'daemon-reload';

/** What a command does to the host, so that no code has to read its arguments. */
export type Operation =
  | { readonly kind: 'move'; readonly from: string; readonly to: string }
  | { readonly kind: 'end-process'; readonly program: string }
  /** `isQueued` is true if the command does not wait for systemd's job. */
  | {
      readonly kind: 'control-units';
      readonly verb: UnitVerb;
      readonly units: readonly string[];
      readonly isQueued: boolean;
    };

/**
 * The subject of a command decides which flags it gets.
 * - `examined`: the cluster or file of this session. The command gets the whole connection.
 * - `this-host`, `other-host`: the member of that host, which the command finds by itself. It gets only the login.
 * - `none`: only what its arguments name, such as a backup.
 */
type Target = 'examined' | 'this-host' | 'other-host' | 'none';

export interface EtcdscopeCommand {
  readonly program: 'etcdscope';
  readonly target: Target;
  readonly words: readonly string[];
  /** Endpoints for this command alone, in place of the session's endpoints. */
  readonly endpoints?: readonly string[];
  /** The view of the inspector that shows the same. */
  readonly opens?: 'members' | 'usage' | 'largest-keys' | 'damaged' | ObjectsView;
}

/** `kind` is a name that kubectl takes. */
export interface ObjectsView {
  readonly kind: string;
  readonly namespace: string;
  readonly name?: string;
  /** A word that the rows contain, or empty. */
  readonly filter: string;
  readonly onlyUnhealthy: boolean;
}

/** A command for the operator to type. `commandText` adds the flags that lead to the cluster. */
export type TypedCommand = ProgramCommand & {
  /** Set if it prints a log: of this host, of the finding's pod, or of another host. */
  readonly log?: HostLog | 'of-object' | 'elsewhere';
  readonly operation?: Operation;
  /** Set if it changes a Kubernetes cluster. */
  readonly needsKubeconfig?: true;
  /** Set if it is among the commands that stop, or that start or restart, the local member with this key. */
  readonly controls?: { readonly action: 'stop' | 'start'; readonly member: string };
};

type ProgramCommand =
  | EtcdscopeCommand
  | {
      readonly program: 'etcdctl';
      readonly words: readonly string[];
      /** Flags of etcdctl for this command alone, such as the `endpoints` of one member. */
      readonly settings?: Readonly<Record<string, string>>;
      /** The lines that etcdctl reads from its standard input. */
      readonly input?: readonly string[];
    }
  /** Any other program. The finding says on which host to type it. */
  | HostCommand
  /** A command with patterns that the shell has to read. The words must hold no text from a cluster. */
  | { readonly program: 'shell'; readonly words: readonly string[] };

const createBuilder =
  (target: Target) =>
  (...words: readonly string[]): EtcdscopeCommand => ({ program: 'etcdscope', target, words });

export const onExamined = createBuilder('examined');
export const onThisHost = createBuilder('this-host');
export const onOtherHost = createBuilder('other-host');
export const withoutCluster = createBuilder('none');

/** Returns a command whose first operands are keys. They are hexadecimal if one of them cannot be typed. */
export function createKeysCommand(
  name: string,
  keys: readonly ByteString[],
  ...rest: readonly string[]
): EtcdscopeCommand {
  const texts = keys.map((key) => Buffer.from(key, 'latin1').toString());
  const isTyped = keys.every((key, index) => keyText(toBytes(key)) === texts[index] && !key.startsWith('-'));
  return isTyped
    ? onExamined(name, ...texts, ...rest)
    : onExamined(name, ...keys.map((key) => Buffer.from(key, 'latin1').toString('hex')), ...rest, '--hex');
}

export const shellCommand = (...words: readonly string[]): TypedCommand => ({ program: 'shell', words });

export const hostCommand = (...words: readonly string[]): HostCommand => ({ program: 'host', words });

/** A command that runs only when a test fails, so that it can be typed twice. */
export function commandUnless(test: readonly string[], command: readonly string[]): TypedCommand {
  const quote = (words: readonly string[]) => words.map((word) => shellWord(safeText(word)));
  return shellCommand(...quote(test), '||', ...quote(command));
}

/** A repair works on this host's own cluster, so it gets only the session's login. */
export const repairCommand = onThisHost('repair');

export const isRepairCommand = (command: TypedCommand): boolean =>
  command.program === 'etcdscope' && command.target === 'this-host' && command.words.join() === 'repair';

/** True if the command works on the member of the host where it is typed. Some do so whatever their endpoints are. */
export const worksOnHost = (command: TypedCommand): boolean =>
  command.program === 'etcdscope' &&
  (command.target === 'this-host' ||
    command.target === 'other-host' ||
    ['rescue', 'rejoin', 'repair'].includes(command.words[0] ?? ''));

/** Returns the name of an etcdscope command for the examined cluster, such as `reclaim`. */
export const nameExaminedCommand = (command: TypedCommand): string | undefined =>
  command.program === 'etcdscope' && command.target === 'examined' ? command.words[0] : undefined;
