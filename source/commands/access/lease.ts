import { setTimeout as sleep } from 'node:timers/promises';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { describeMissingLease } from '../../actions/access/lease-plans.js';
import { parseTtl, ttlForms } from '../../actions/edit/parse-ttl.js';
import type { AccessResponse } from '../../actions/plans/access-step.js';
import { bytesField } from '../../base/text/json-output.js';
import { formatCount, formatNumber, hexLease, secondMs, unknownText } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError, isTransient } from '../../etcd/client/errors.js';
import {
  formatSeconds,
  type Lease,
  listLeaseIds,
  readLease,
  readLeases,
} from '../../keyspace/leases/read-lease.js';
import { renderForCaller } from '../../messages/caller.js';
import { writeOutput } from '../etcdctl/printers/output.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { withConsistency } from '../shared/consistency.js';
import { parseLeaseId } from '../shared/lease-id.js';
import { parseCountFlag } from '../shared/numbers.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter } from '../shared/output/printer.js';
import { rightAligned, type Table } from '../shared/output/table.js';
import { linesText } from '../shared/output/write.js';
import {
  createActionCommand,
  createLimitFlag,
  formatChange,
  loadEtcdctlPrinter,
  planAndRunChange,
  runChange,
  showResult,
} from './run-action.js';

const listedByDefault = 200;

const command = createActionCommand(
  {
    name: 'lease',
    summary: 'list, grant, renew or revoke leases',
    flags: [
      {
        name: 'keys',
        type: 'boolean',
        actions: ['timetolive'],
        description: 'list all keys that are attached to the lease',
      },
      createLimitFlag('leases', listedByDefault),
      {
        name: 'once',
        type: 'boolean',
        actions: ['keep-alive'],
        description: 'renew the lease once, and exit',
      },
      {
        name: 'without-keys',
        type: 'boolean',
        actions: ['revoke'],
        description: 'revoke all leases that have no keys and a TTL of 5 minutes or more, in place of LEASE',
      },
      {
        name: 'include-renewed',
        type: 'boolean',
        actions: ['revoke'],
        description:
          'with --without-keys and --yes, also revoke leases with half of their TTL or more left, which live clients may hold',
      },
      {
        name: 'bypass-kubernetes',
        type: 'boolean',
        actions: ['revoke'],
        description: 'allow a lease that has Kubernetes keys; this bypasses the API server',
      },
    ],
    examples: {
      'etcdscope lease list': 'show the leases with TTL, time left and keys',
      'etcdscope lease grant 60': 'create a lease of 60 seconds, for put --lease',
      'etcdscope lease timetolive 694d8e1f2a3b4c05 --keys': 'show a lease and all its keys',
      'etcdscope lease keep-alive 694d8e1f2a3b4c05 --once': "reset the lease's remaining time to its TTL",
      'etcdscope lease revoke 694d8e1f2a3b4c05 --dry-run': 'show which keys would be deleted with the lease',
      'etcdscope lease revoke --without-keys --dry-run': 'count the leases that have no keys',
    },
  },
  {
    list: {
      operands: '',
      summary: 'list the leases with TTL, time left and keys',
      isListing: true,
      run: list,
    },
    timetolive: { operands: 'LEASE', summary: 'show one lease', isListing: true, run: show },
    grant: {
      operands: 'TTL',
      summary: 'create a lease; TTL is in seconds, or a duration such as 10m',
      run: grant,
    },
    'keep-alive': {
      operands: 'LEASE',
      summary: 'renew a lease until the command is stopped',
      run: keepAlive,
    },
    revoke: { operands: '[LEASE]', summary: 'revoke a lease, which deletes its keys', run: revoke },
  },
);

export const leaseCommand = withConsistency(
  { ...command, isOpenEnded: ({ operands }) => operands[0] === 'keep-alive' },
  { actions: ['list', 'timetolive'] },
);

function parseLease({ operands: [text = ''] }: Invocation): bigint {
  return parseLeaseId(text, 'LEASE');
}

function leaseJson({ id, ttlSeconds, remainingSeconds, keyCount, keys }: Lease) {
  return {
    lease: hexLease(id),
    ttlSeconds,
    remainingSeconds,
    keyCount,
    keys: keys.map((key) => bytesField('key', key)),
  };
}

function leaseTable(leases: readonly Lease[]): Table {
  return {
    columns: ['LEASE', rightAligned('TTL'), rightAligned('LEFT'), rightAligned('KEYS'), 'FIRST KEY'],
    rows: leases.map(({ id, ttlSeconds, remainingSeconds, keyCount, keys: [first] }) => [
      hexLease(id),
      formatSeconds(ttlSeconds),
      formatSeconds(remainingSeconds),
      keyCount === undefined ? unknownText : formatNumber(keyCount),
      keyCount === undefined ? 'this user may not read its keys' : keyText(first ?? new Uint8Array()),
    ]),
  };
}

function list(invocation: Invocation): Promise<number> {
  const { signal } = invocation.io;
  const limit = parseCountFlag(invocation.flags, 'limit', listedByDefault, 1);
  const read = async ({ lease }: EtcdClient) => {
    const ids = await listLeaseIds(lease, signal);
    const leases = await readLeases(lease, ids.slice(0, limit), 1, signal);
    const complete = ids.length <= limit;
    const total = formatCount(complete ? leases.length : ids.length, 'lease');
    return {
      json: () => ({ leases: leases.map(leaseJson), total: complete ? leases.length : ids.length, complete }),
      table: () => leaseTable(leases),
      notes: () =>
        complete ? `${total}\n` : `${formatNumber(leases.length)} of ${total}; --limit shows more\n`,
    };
  };
  return showResult(invocation, read, async (printer, { lease }) =>
    printer.leaseList(await lease.list({ signal })),
  );
}

function show(invocation: Invocation): Promise<number> {
  const { signal } = invocation.io;
  const id = parseLease(invocation);
  const keys = invocation.flags.has('keys');
  const read = async (client: EtcdClient) => {
    const lease = await readLease(client.lease, id, keys ? Number.POSITIVE_INFINITY : 1, signal);
    if (lease === undefined) {
      throw new ExpectedError(renderForCaller(describeMissingLease(id)));
    }
    const count =
      lease.keyCount === undefined ? 'this user may not read its keys' : formatCount(lease.keyCount, 'key');
    const head = `lease ${hexLease(id)}: TTL ${formatSeconds(lease.ttlSeconds)}, ${formatSeconds(lease.remainingSeconds)} left, ${count}`;
    return {
      json: () => leaseJson(lease),
      text: () => linesText([head, ...(keys ? lease.keys.map((key) => `  ${keyText(key)}`) : [])]),
    };
  };
  return showResult(invocation, read, async (printer, { lease }) =>
    printer.leaseTimeToLive(await lease.timeToLive({ id, keys }, { signal }), keys),
  );
}

function grant(invocation: Invocation): Promise<number> {
  const [text = ''] = invocation.operands;
  const ttlSeconds = parseTtl(text);
  if (ttlSeconds === undefined) {
    throw new UsageError(`TTL is ${ttlForms}, not ${safeText(JSON.stringify(text))}`);
  }
  return runChange({ kind: 'grant-lease', ttlSeconds }, invocation);
}

function revoke(invocation: Invocation): Promise<number> {
  const { flags, operands } = invocation;
  const hasLease = operands.length > 0;
  if (hasLease === flags.has('without-keys') || (hasLease && flags.has('include-renewed'))) {
    throw new UsageError(
      'usage: etcdscope lease revoke LEASE, or etcdscope lease revoke --without-keys [--include-renewed]',
    );
  }
  if (!hasLease) {
    // At a prompt, the operator can wait for the renewals of live clients.
    const sparesRenewed = flags.has('yes') && !flags.has('include-renewed');
    return runChange({ kind: 'revoke-leases', sparesRenewed }, invocation);
  }
  const bypasses = flags.has('bypass-kubernetes');
  return runChange({ kind: 'revoke-lease', id: parseLease(invocation), bypasses }, invocation);
}

function keepAlive(invocation: Invocation): Promise<number> {
  const id = parseLease(invocation);
  const isRepeated = !invocation.flags.has('once');
  return withClient(invocation, (client, target) =>
    planAndRunChange(
      { kind: 'renew-lease', id, isRepeated },
      client,
      target,
      invocation,
      isRepeated ? (first) => renewUntilStopped(client, id, first, invocation) : undefined,
    ),
  );
}

/** Timers overflow after 24 days. */
const pauseSecondsMax = 3_600;

/** Renews after each third of the TTL, as etcd's clients do. @throws the signal's reason, or when the lease is gone */
async function renewUntilStopped(
  client: EtcdClient,
  id: bigint,
  first: AccessResponse,
  invocation: Invocation,
): Promise<never> {
  const { io } = invocation;
  const { signal } = io;
  const etcdctlPrinter = await loadEtcdctlPrinter(invocation);
  const printer = createPrinter(invocation);
  const reportFailure = async (error: unknown): Promise<undefined> => {
    // A lease outlives a transient failure, because a new leader gives it its whole TTL again.
    if (signal.aborted || !(error instanceof EtcdError && isTransient(error))) {
      throw error;
    }
    await writeHint(io, `not renewed, retrying: ${safeText(error.message)}\n`);
  };
  for (let response: AccessResponse | undefined = first; ;) {
    const ttlSeconds = response?.ttl ?? 1;
    if (ttlSeconds <= 0) {
      throw new ExpectedError(renderForCaller(describeMissingLease(id)));
    }
    if (response !== undefined) {
      const record = {
        json: () => ({ lease: hexLease(id), ttlSeconds }),
        text: () => `lease ${hexLease(id)} is renewed for ${formatSeconds(ttlSeconds)}\n`,
      };
      await (etcdctlPrinter === undefined
        ? printer.printRecords([record])
        : writeOutput(io.stdout, formatChange(etcdctlPrinter, response)));
    }
    await sleep(Math.min(pauseSecondsMax, ttlSeconds / 3) * secondMs, undefined, { signal });
    response = await client.lease.keepAliveOnce(id, { signal }).catch(reportFailure);
  }
}
