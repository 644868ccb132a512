import { setTimeout as pause } from 'node:timers/promises';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { markName } from '../../actions/copy/copy-mark.js';
import { describeCopyResult, describeLostLeases } from '../../actions/copy/describe-result.js';
import { describeKeptKeys } from '../../actions/copy/kept-keys.js';
import type { CopyDifference, CopyResult } from '../../actions/copy/key-copy.js';
import { prepareMirror } from '../../actions/copy/mirror-plan.js';
import { type NamedSide, prepareCopy } from '../../actions/copy/prepare-copy.js';
import { listExpiring } from '../../actions/copy/target-leases.js';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { explainError } from '../../base/errors/explain-error.js';
import { bytesField, type Json } from '../../base/text/json-output.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import { describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { type ConnectionFlagName, connectionFlags } from '../../etcd/connect/flags.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { setCallerFlags } from '../../messages/caller.js';
import { type Command, type Invocation, parseTextFlag, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText, write } from '../shared/output/write.js';
import { isHungUp } from '../shared/process-io.js';
import { ProgressLine } from '../shared/progress.js';
import { repeatArguments } from '../shared/repeat-arguments.js';
import { allKeysFlag, requireNamedKeys } from './all-keys.js';
import { confirmAndRunPlan, gateFlags, type RunFrame } from './run-maintenance.js';

const allEqual = 0;
const different = 1;
/** As in `check`, a failure has its own exit code, so that a script does not mistake it for a difference. */
const couldNotCopy = 3;

/** Creates the target's form of the connection flag `of`. */
const createTargetFlag = (of: ConnectionFlagName, placeholder: string, description: string) =>
  ({ name: `to-${of}`, of, type: 'string', placeholder, description }) as const;

const targetFlags = [
  createTargetFlag('cacert', 'FILE', 'CA file of the target'),
  createTargetFlag('cert', 'FILE', 'client certificate for the target; needs --to-key'),
  createTargetFlag('key', 'FILE', 'private key of --to-cert'),
  createTargetFlag('user', 'NAME', 'log in to the target as this user; prompts for the password'),
  createTargetFlag('password-file', 'FILE', 'file whose first line is the password of --to-user'),
];

export const copyCommand: Command = {
  name: 'copy',
  isOpenEnded: ({ flags }) => !flags.has('once'),
  summary: 'copy keys to another cluster, and keep them in sync',
  description:
    'Replicates changes until you switch over, and then verifies that both clusters have the same keys. A key with a lease expires on the target too, but not before the copy ends or the source deletes it. To copy keys inside one cluster, use cp.',
  operands: 'PREFIX',
  flags: [
    {
      name: 'to',
      type: 'string',
      placeholder: 'CONTEXT',
      description: 'the target: a saved context, or URLs of members, separated by commas',
    },
    {
      name: 'to-prefix',
      type: 'string',
      placeholder: 'PREFIX',
      canBeEmpty: true,
      description: 'write the keys below this prefix instead of PREFIX; "" removes the prefix',
    },
    {
      name: 'once',
      type: 'boolean',
      description: 'exit after copying and comparing, instead of replicating changes',
    },
    {
      name: 'replace',
      type: 'boolean',
      description:
        'make the target equal to the source even if it already has keys: replace different values, and delete keys that the source lacks',
    },
    { ...allKeysFlag, description: 'allow --replace with a prefix that names nothing, such as "" or /' },
    {
      name: 'drop-leases',
      type: 'boolean',
      description: 'make keys with a lease permanent on the target; a copied lock then blocks its clients',
    },
    {
      name: 'max-txn-ops',
      type: 'string',
      placeholder: 'N',
      description: "operations per transaction; must not exceed the target's --max-txn-ops (default 128)",
    },
    ...targetFlags.map(({ of: _, ...flag }) => flag),
    { name: 'hex', type: 'boolean', description: 'PREFIX and --to-prefix are hexadecimal' },
    ...gateFlags,
  ],
  exitCodes: [
    { code: allEqual, meaning: 'every key has the same value on both sides, or this was a dry run' },
    { code: different, meaning: 'some keys differ' },
    { code: couldNotCopy, meaning: 'the copy failed, or was refused' },
  ],
  examples: {
    'etcdscope copy /config/ --to https://10.0.0.9:2379 --dry-run':
      'show what would be copied, and which keys the target already has there',
    'etcdscope copy /config/ --to https://10.0.0.9:2379':
      'copy and replicate changes; ctrl+c compares both sides and exits',
    'etcdscope copy "" --to new --once':
      'copy all keys to the saved context named new, compare both sides and exit',
  },
  run: runCopy,
};

/** A suggested `copy` command asks for confirmation, and replaces nothing. */
const repeatedFlags = copyCommand.flags.filter(
  (flag) => flag.name !== 'replace' && !gateFlags.includes(flag),
);

async function runCopy(invocation: Invocation): Promise<number> {
  const { operands, flags, io } = invocation;
  const isHex = flags.has('hex');
  const prefix = parseKeyOperand(operands[0] ?? '', isHex);
  const toPrefix = flags.get('to-prefix');
  const targetPrefix = typeof toPrefix === 'string' ? parseKeyOperand(toPrefix, isHex) : prefix;
  const operationsMax = parseCountFlag(flags, 'max-txn-ops', 128, 2);
  const toTarget = connectToTarget(invocation);
  requireNamedPrefixes([prefix, targetPrefix], invocation);
  try {
    return await withClient(invocation, (sourceClient, source) =>
      withClient(toTarget, async (targetClient, target) => {
        await explainWrongPath(sourceClient, source, { key: prefix }, invocation);
        // A context without a password file would take the source's password.
        const password = io.env['ETCDCTL_PASSWORD'] ? ['ETCDCTL_PASSWORD'] : [];
        const commandFlags = { unset: password, ...target.commandFlags };
        // From here on, the checks and the failed writes are about the target.
        setCallerFlags(commandFlags);
        const sides = {
          source: {
            client: sourceClient,
            reads: createPacedReads(sourceClient, io),
            prefix: fromBytes(prefix),
            name: source.contextName,
          },
          target: {
            client: targetClient,
            reads: createPacedReads(targetClient, io),
            prefix: fromBytes(targetPrefix),
            name: target.contextName,
          },
        };
        return copy(sides, source, { ...target, commandFlags }, operationsMax, invocation);
      }),
    );
  } catch (error) {
    if (error instanceof UsageError || io.signal.aborted) {
      throw error;
    }
    await writeHint(io, `etcdscope: ${explainError(error)}\n`);
    return couldNotCopy;
  }
}

/** Without `--replace` or `--rev`, a copy changes only the keys that it has written, so it may take any prefix. */
function requireNamedPrefixes(prefixes: readonly Uint8Array[], invocation: Invocation): void {
  const { flags } = invocation;
  if (flags.has('replace') || parseCountFlag(flags, 'rev', 0) > 1) {
    // Only `make-mirror` takes a password as an argument.
    const login = { 'dest-password': undefined, 'dest-user': parseTextFlag(flags, 'to-user') };
    requireNamedKeys(prefixes.map(fromBytes), invocation, flags.has('to-password') ? login : {});
  }
}

async function copy(
  sides: { readonly source: NamedSide; readonly target: NamedSide },
  source: ConnectionTarget,
  target: ConnectionTarget,
  operationsMax: number,
  invocation: Invocation,
): Promise<number> {
  const { flags, io } = invocation;
  const printer = createPrinter(invocation);
  const line = new ProgressLine(io);
  let result: CopyResult | undefined;
  const ports = {
    signal: io.signal,
    nowMs: io.now,
    pause: (ms: number) => pause(ms),
    isHungUp: () => isHungUp(io),
    readHost: target.readHost,
    onPhase: async (text: string) => {
      line.erase();
      await write(printer.prose, `${text}\n`);
    },
    onResult: (compared: CopyResult) => {
      result = compared;
    },
  };
  const request = {
    ...sides,
    commands: {
      source: source.commandFlags,
      again: repeatArguments('copy', repeatedFlags, invocation),
    },
    operationsMax,
    isOnce: flags.has('once'),
    replaces: flags.has('replace'),
    dropsLeases: flags.has('drop-leases'),
    registryRoots: likelyRoots(source.registryRoot),
  };
  // A break ends the copy, with a message of its own.
  const warnOfDoubts = (side: keyof typeof sides) =>
    sides[side].client.onDiscontinuity((found) => {
      if (found.kind === 'unknown') {
        line.erase();
        void writeHint(io, `warning: on the ${side}, ${describeDiscontinuity(found)}\n`).catch(
          () => undefined,
        );
      }
    });
  warnOfDoubts('source');
  // Only `make-mirror` has this flag. As in etcdctl, 1 copies all keys.
  const startRevision = parseCountFlag(flags, 'rev', 0);
  if (startRevision > 1) {
    // A mirror has no progress key, which would show that the target went back.
    warnOfDoubts('target');
    const planned = await prepareMirror({ ...request, startRevision }, ports);
    return confirmAndRunPlan(sides.target.client, planned, target, invocation);
  }
  const frame: RunFrame = {
    end: async ({ message, auditPath }) => {
      const compared = result;
      if (compared === undefined) {
        throw new ExpectedError(message);
      }
      await printer.print({
        json: () => resultJson(compared, auditPath),
        text: () => resultText(compared, sides.target.prefix, auditPath, io.now()),
      });
      await writeHint(invocation.io, linesText(describeLostLeases(compared)));
      return compared.different === 0 ? allEqual : different;
    },
  };
  return confirmAndRunPlan(sides.target.client, await prepareCopy(request, ports), target, invocation, frame);
}

/** The connection flags that mean the same for both clusters. */
const sharedFlags: ReadonlySet<string> = new Set([
  'dial-timeout',
  'command-timeout',
  'keepalive-time',
  'keepalive-timeout',
]);

/** Returns the invocation that connects to the cluster of `--to`. The flags and variables of the source do not count. */
function connectToTarget(invocation: Invocation): Invocation {
  const { flags, io } = invocation;
  const to = flags.get('to');
  if (typeof to !== 'string' || to.trim() === '') {
    throw new UsageError('name the target: --to CONTEXT or --to https://HOST:PORT');
  }
  const isOfSource = (name: string): boolean =>
    name === 'context' ||
    name.includes('discovery') ||
    (connectionFlags.some((flag) => flag.name === name) && !sharedFlags.has(name));
  const own = new Map([...flags].filter(([name]) => !isOfSource(name)));
  // The names of contexts have no colon.
  own.set(to.includes(':') ? 'endpoints' : 'context', to);
  // Only `make-mirror` has the last two.
  for (const of of [...targetFlags.map((flag) => flag.of), 'password', 'insecure-transport'] as const) {
    const value = flags.get(`to-${of}`);
    if (value !== undefined) {
      own.set(of, value);
    }
  }
  const env = Object.fromEntries(Object.entries(io.env).filter(([name]) => !name.startsWith('ETCDCTL_')));
  return { ...invocation, flags: own, io: { ...io, env } };
}

const differenceTexts: Readonly<Record<CopyDifference['kind'], string>> = {
  missing: 'is missing on the target',
  'other-value': 'has another value on the target',
  'other-lease': 'has another lease on the target',
  'only-on-target': 'is only on the target',
};

function resultText(result: CopyResult, targetPrefix: ByteString, auditPath: string, nowMs: number): string {
  const { examples, puts, deletions, sourceRevision, newestRevision } = result;
  const more = result.different - examples.length;
  const lines = [
    `${result.different === 0 ? '✔' : '✖'} ${describeCopyResult(result)}`,
    ...examples.map(({ key, kind }) => `    ${keyText(toBytes(key))} ${differenceTexts[kind]}`),
    ...(more > 0 ? [`    … ${formatCount(more, 'more key')}`] : []),
    ...(result.kept > 0 ? [`  ${describeKeptKeys(result.kept, targetPrefix)}`] : []),
    ...(result.different === result.kept
      ? []
      : [
          '  Another client has changed the target. To make it equal again: the same command with --replace',
          `  If the target is in use now, delete its key ${keyText(toBytes(targetPrefix + markName))}`,
        ]),
    ...(newestRevision > sourceRevision
      ? [
          `  The source cluster has ${formatCount(newestRevision - sourceRevision, 'later revision')}. Changes of these keys among them are not on the target: stop what writes them before you end the copy`,
        ]
      : []),
    ...listExpiring(result.expiring, nowMs),
    `  ${formatNumber(puts)} written, ${formatNumber(deletions)} deleted; audit log: ${auditPath}`,
  ];
  return linesText(lines);
}

function resultJson(result: CopyResult, auditPath: string): Json {
  const { equal, different: differing, examples, puts, deletions } = result;
  return {
    outcome: differing === 0 ? 'equal' : 'different',
    message: describeCopyResult(result),
    equalKeys: equal,
    differentKeys: differing,
    differences: examples.map(({ key, kind }) => ({ ...bytesField('key', toBytes(key)), kind })),
    sourceRevision: result.sourceRevision,
    targetRevision: result.targetRevision,
    newestSourceRevision: result.newestRevision,
    writtenKeys: puts,
    deletedKeys: deletions,
    expiringKeys: result.expiring.map(({ key, expiresAtMs }) => ({
      ...bytesField('key', toBytes(key)),
      expiresAt: new Date(expiresAtMs).toISOString(),
    })),
    keysWithoutLease: [...result.unleased, ...result.locks].map((key) => bytesField('key', toBytes(key))),
    auditLog: auditPath,
  };
}
