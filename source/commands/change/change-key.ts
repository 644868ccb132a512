import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { prepareWrite } from '../../actions/edit/prepare-write.js';
import type { WriteRequest } from '../../actions/edit/write-plan.js';
import { chooseByLease } from '../../actions/keys/former-leases.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { UnknownPastError } from '../../keyspace/history/log/past-errors.js';
import { renderForCaller } from '../../messages/caller.js';
import { createKeysCommand } from '../../messages/typed-command.js';
import { type ReadHost, skipUnrelatedHost } from '../../triage/probe.js';
import { type FlagValues, type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { CommandPast } from '../shared/past.js';
import { confirmAndRunPlan } from './run-maintenance.js';
import { mayShowValues } from './value-gate.js';

/** Parses the key and the flags that `put` and `del` share. */
export function parseWriteFlags(
  operand: string | undefined,
  flags: FlagValues,
): Pick<WriteRequest, 'key' | 'expected' | 'bypasses'> {
  const key = parseKeyOperand(operand ?? '', flags.has('hex'));
  if (key.length === 0) {
    throw new UsageError('KEY is empty, and etcd has no empty key; name the key to change');
  }
  return {
    key,
    expected: flags.has('if-revision') ? parseCountFlag(flags, 'if-revision', 0) : undefined,
    bypasses: flags.has('bypass-kubernetes'),
  };
}

/** The new value, the current value, or the revision of the key that has it. */
type GivenValue = WriteRequest['value'] | 'keep' | { readonly revision: number };

/** Plans the change from the current state of the key, shows the plan, asks and writes. */
export function changeKey(
  request: Omit<WriteRequest, 'value'> & { readonly value: GivenValue },
  invocation: Invocation,
): Promise<number> {
  const { flags, io } = invocation;
  return withClient(invocation, async (client, target) => {
    if (request.change === 'delete' || flags.has('from-revision')) {
      await explainWrongPath(client, target, { key: request.key, isSingle: true }, invocation);
    }
    const mustExist = request.value === 'keep' || flags.has('ignore-lease');
    const [current] = mustExist
      ? (await client.kv.range({ key: request.key }, { signal: io.signal })).kvs
      : [];
    if (mustExist && current === undefined) {
      throw new ExpectedError(`${keyText(request.key)} does not exist, so it has no value or lease to keep`);
    }
    const value = request.value === 'keep' ? current?.value : request.value;
    const isPast = value !== undefined && 'revision' in value;
    const taken = isPast
      ? await readKeyAt(new CommandPast(client, target, io, true, true), request, value.revision, io.signal)
      : { value };
    const expected = request.expected ?? current?.modRevision;
    return planAndRunWrite(
      client,
      { ...request, ...taken, expected, ...(isPast && { restoredRevision: value.revision }) },
      target,
      invocation,
    );
  });
}

/** A deleted key comes back with its lease, unless a flag names another lease. */
async function readKeyAt(
  history: CommandPast,
  { key, lease, ttlSeconds }: Omit<WriteRequest, 'value'>,
  revision: number,
  signal: AbortSignal,
): Promise<Pick<WriteRequest, 'value' | 'lease' | 'restored'>> {
  const { client, gaps } = history;
  const [past] = (await client.kv.range({ key, revision }, { signal })).kvs;
  await history.announce();
  if (past === undefined) {
    throw gaps.isEmpty
      ? new ExpectedError(
          `${keyText(key)} did not exist at revision ${formatNumber(revision)}; ${renderForCaller(createKeysCommand('history', [fromBytes(key)]))} shows when it did`,
        )
      : new UnknownPastError(key, revision, false);
  }
  const isLeaseChosen = lease !== 'keep' || ttlSeconds !== undefined;
  if (isLeaseChosen || (await client.kv.range({ key, countOnly: true }, { signal })).count > 0) {
    return { value: past.value, lease, restored: past };
  }
  const override = { drops: 'none', override: '--lease 0' } as const;
  const { leftOut } = await chooseByLease({ client, signal }, [{ ...past, key: fromBytes(key) }], override);
  if (leftOut !== undefined) {
    throw new ExpectedError(renderForCaller(leftOut));
  }
  return { value: past.value, lease: past.lease };
}

const hostAgeMaxMs = 2_000;

/**
 * Reads this host's configuration while the plan waits for the cluster. A step that follows at once uses the same
 * reading, and measures the disks again.
 */
function readAhead(read: ReadHost, nowMs: () => number): ReadHost {
  const [startMs, reading] = [nowMs(), read()];
  reading.catch(() => undefined);
  return (host) => (host === undefined && nowMs() - startMs < hostAgeMaxMs ? reading : read(host));
}

async function planAndRunWrite(
  client: EtcdClient,
  request: WriteRequest,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<number> {
  const { io } = invocation;
  const ports = { client, signal: io.signal, nowMs: io.now };
  const readHost = target.readHost && readAhead(skipUnrelatedHost(target.readHost), io.now);
  const planned = await prepareWrite(
    ports,
    { ...request, hidesValues: !mayShowValues(invocation) },
    target.contextName,
  );
  switch (planned.kind) {
    case 'plan':
      return confirmAndRunPlan(client, planned, { ...target, ...(readHost && { readHost }) }, invocation);
    case 'refused': {
      if (planned.isNeedless) {
        return confirmAndRunPlan(client, { kind: 'needless', reason: planned.reason }, target, invocation);
      }
      const override = planned.mayBypass ? ' To change it anyway, add --bypass-kubernetes.' : '';
      throw new ExpectedError(`${renderForCaller(planned.reason)}${override}`);
    }
    case 'conflict': {
      const now =
        planned.found === undefined
          ? 'does not exist'
          : `was last changed at rev ${formatNumber(planned.found.modRevision)}`;
      throw new ExpectedError(
        `${keyText(request.key)} ${now}, which does not match ${invocation.flags.has('if-revision') ? '--if-revision' : 'what was just read'}; nothing was done`,
      );
    }
  }
}
