/** The consistency of the commands that print keys or objects. */

import type { RangeRequest } from '../../../proto/generated/etcdserverpb.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Confirmation, EtcdClient, KvApi } from '../../etcd/client/api.js';
import { EtcdError, type EtcdErrorKind } from '../../etcd/client/errors.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { renderText } from '../../messages/render.js';
import { onExamined } from '../../messages/typed-command.js';
import type { Command, FlagSpec, Invocation } from './command.js';
import { writeHint } from './output/hint.js';

const staleExitCode = 2;

export const consistencyFlag: FlagSpec = {
  name: 'consistency',
  type: 'string',
  choices: ['s', 'l'],
  description:
    "l: fail without a quorum; s: accept the member's data, which may be old. The default tries l, falls back to s, and then exits with code 2",
};

interface Scope {
  /** The actions that print keys or objects; all actions when left out. */
  readonly actions?: readonly string[];
  /** True for a command line that follows a watch, which itself reports a member without a leader. */
  readonly isExempt?: (invocation: Invocation) => boolean;
}

/**
 * Gives a command `--consistency` and its exit code. `withClient` then applies the flag to all reads of the command.
 * A command that can write must give its plan the plain client, because the checks must not fall back.
 */
export function withConsistency(command: Command, { actions, isExempt }: Scope = {}): Command {
  const meaning = 'no quorum has confirmed the data, so it may be old';
  return {
    ...command,
    flags: [...command.flags, { ...consistencyFlag, ...(actions && { actions }) }],
    exitCodes: [
      ...(command.exitCodes ?? []),
      ...(actions ?? [undefined]).map((action) => ({
        code: staleExitCode,
        meaning,
        ...(action && { action }),
      })),
    ],
    async run(invocation) {
      if (actions?.includes(invocation.operands[0] ?? '') === false || isExempt?.(invocation) === true) {
        return command.run(invocation);
      }
      const reads = new Reads(chooseLevel(invocation), invocation.io.signal);
      try {
        const code = await command.run({ ...invocation, wrapClient: (...given) => reads.wrap(...given) });
        // Code 1 is a result too, such as "no key matches".
        return reads.warning === undefined ? code : Math.max(code, staleExitCode);
      } finally {
        // After the output, where a long listing does not scroll it away.
        await (reads.warning && writeHint(invocation.io, `${safeText(reads.warning)}\n`));
      }
    },
  };
}

type Level = 'linearizable' | 'linearizable-first' | 'serializable';

function chooseLevel({ flags }: Invocation): Level {
  const given = flags.get(consistencyFlag.name);
  if (given === 'l') {
    return 'linearizable';
  }
  // Every member that has a past revision has the same data for it.
  const isPast = (['rev', 'at', 'to'] as const).some(
    (name) => flags.has(name) && !/^\s*(?:0+|now)?\s*$/iu.test(String(flags.get(name))),
  );
  return given === 's' || isPast ? 'serializable' : 'linearizable-first';
}

const reasons: Partial<Record<EtcdErrorKind, string>> = {
  'no-leader': 'sees no leader',
  learner: 'is a learner, which cannot ask the quorum',
  timeout: 'got no response from a quorum in time (--consistency l waits longer)',
};

/** The key of etcdctl's health check, for requests that name no key. */
const probeKey = toBytes('health');

function describeUnconfirmed(
  { endpoint, error }: Extract<Confirmation, { kind: 'unconfirmed' }>,
  commandFlags: CommandFlags,
): string {
  const reason = reasons[error.kind] ?? 'serves no linearizable read';
  return `the member at ${endpoint} ${reason}, so the cluster may have newer data: run ${renderText(onExamined('triage'), commandFlags)}`;
}

/**
 * Applies `--consistency` to a snapshot, which a member sends without asking a quorum. Afterwards, the client prefers a
 * member that has all earlier writes, if there is one.
 * @returns a sentence if no quorum has confirmed the member's data
 */
export async function confirmSnapshot(
  client: EtcdClient,
  { file, commandFlags }: { readonly file?: unknown; readonly commandFlags: CommandFlags },
  { flags, io }: Invocation,
): Promise<readonly string[]> {
  const level = flags.get(consistencyFlag.name);
  if (file !== undefined || level === 's') {
    return [];
  }
  const advice = 'To accept such a snapshot, add --consistency s';
  try {
    const found = await client.confirmRead(probeKey, { isRequired: level === 'l', signal: io.signal });
    return found.kind === 'confirmed' ? [] : [`${describeUnconfirmed(found, commandFlags)}. ${advice}`];
  } catch (error) {
    // A member that is too busy for any read may still send its database.
    if (level !== 'l' && error instanceof EtcdError && error.kind === 'timeout') {
      return [`the member has served no read in time, so the cluster may have newer data. ${advice}`];
    }
    throw error;
  }
}

const earlyKeysMax = 32;

/** True for a read of the present that costs little if it has to be repeated. */
const isSmallRead = ({ rangeEnd, revision, limit = 0 }: Partial<RangeRequest>): boolean =>
  !revision && (!rangeEnd?.length || (limit > 0 && limit <= earlyKeysMax));

class Reads {
  /** Set once a read has fallen back. */
  warning: string | undefined;
  readonly #level: Level;
  readonly #signal: AbortSignal;

  constructor(level: Level, signal: AbortSignal) {
    this.#level = level;
    this.#signal = signal;
  }

  /**
   * One linearizable read precedes the first request. The member then has all earlier writes, so it serves the rest alone.
   * A small first request is sent at the same time, and counts if its response has the confirmed revision.
   */
  wrap(client: EtcdClient, commandFlags: CommandFlags): EtcdClient {
    const { kv, lease } = client;
    let confirming: Promise<Confirmation> | undefined;
    const confirm = (key: Uint8Array | undefined): Promise<Confirmation> | undefined => {
      if (this.#level !== 'serializable') {
        confirming ??= this.#confirm(client, key?.length ? key : probeKey, commandFlags);
      }
      return confirming;
    };
    const range: KvApi['range'] = async (request, options) => {
      const local = { ...request, serializable: true };
      const isEarly =
        confirming === undefined && this.#level === 'linearizable-first' && isSmallRead(request);
      const early = isEarly
        ? kv.range(local, { ...options, unexplained: true }).catch(() => undefined)
        : undefined;
      const found = await confirm(request.key);
      if (found?.kind === 'unconfirmed') {
        return kv.range(local, { ...options, allowsCache: true });
      }
      if (found === undefined || (request.revision ?? 0) > 0) {
        return kv.range(local, options);
      }
      if (found.revision !== undefined) {
        const response = (found.isSameMember && (await early)) || (await kv.range(local, options));
        // An older response comes from the cache of a proxy, from another member after a failover, or was sent early.
        if ((response.header?.revision ?? 0) >= found.revision) {
          return response;
        }
      }
      return kv.range({ ...request, serializable: false }, options);
    };
    const own: Pick<EtcdClient, 'kv' | 'lease'> = {
      kv: {
        ...kv,
        range,
        async txn(request, options) {
          await confirm(request.success?.[0]?.requestRange?.key);
          return kv.txn(request, options);
        },
        async *rangeStream(request, options) {
          await confirm(request.key);
          yield* kv.rangeStream(request, options);
        },
      },
      lease: {
        ...lease,
        async list(options) {
          await confirm(undefined);
          return lease.list(options);
        },
        async timeToLive(request, options) {
          await confirm(undefined);
          return lease.timeToLive(request, options);
        },
      },
    };
    return new Proxy(client, {
      get: (_, name) => Reflect.get(Object.hasOwn(own, name) ? own : client, name),
    });
  }

  async #confirm(client: EtcdClient, key: Uint8Array, commandFlags: CommandFlags): Promise<Confirmation> {
    const isRequired = this.#level === 'linearizable';
    const found = await client.confirmRead(key, { isRequired, signal: this.#signal });
    if (found.kind === 'unconfirmed') {
      this.warning = `warning: ${describeUnconfirmed(found, commandFlags)}`;
    }
    return found;
  }
}
