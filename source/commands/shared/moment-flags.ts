import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { formatPastRevision } from '../../base/text/format-past-revision.js';
import { calendarDay, clockTime, formatNumber } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { CandidatesError } from '../../keyspace/history/candidate-changes.js';
import { describeCandidates } from '../../keyspace/history/describe-candidates.js';
import { type FoundMoment, findMoment } from '../../keyspace/history/find-moment.js';
import type { Moment } from '../../keyspace/history/moment.js';
import { parseMoment, type RequestedMoment } from '../../keyspace/history/parse-moment.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { type CommandIo, type FlagSpec, type FlagValues, type Invocation, UsageError } from './command.js';
import { type ConnectionTarget, withClient } from './connection.js';
import type { FlagName } from './flag-name.js';
import { type MomentReader, settleCandidates } from './history/candidates.js';
import { describeRevisionSearch } from './history/undated.js';
import { parseCountFlag } from './numbers.js';
import { writeHint } from './output/hint.js';
import { CommandPast, type PastTarget } from './past.js';

/** The flags that read an earlier state of the keys. `--rev` is etcdctl's. */
export const momentFlags: readonly FlagSpec[] = [
  { name: 'rev', type: 'string', placeholder: 'REVISION', description: 'read the state at this revision' },
  {
    name: 'at',
    type: 'string',
    placeholder: 'TIME',
    description:
      'read the state at this time: 10m (ago), 10:32 or 2026-11-21T10:32:00Z; without Kubernetes as a clock, you may have to choose a --rev',
  },
];

export type PastMoment = Exclude<RequestedMoment, { kind: 'now' }>;

/** undefined: now. @throws UsageError */
export function parseMomentFlags(flags: FlagValues, nowMs: number): PastMoment | undefined {
  const at = flags.get('at');
  const revision = parseCountFlag(flags, 'rev', 0);
  if (typeof at !== 'string') {
    return revision === 0 ? undefined : { kind: 'revision', revision };
  }
  if (flags.has('rev')) {
    throw new UsageError('use only one of --rev and --at');
  }
  return parseTimeFlag(flags, 'at', nowMs);
}

/** Parses a flag that takes a time or a revision. undefined: not given, or now. @throws UsageError */
export function parseTimeFlag(flags: FlagValues, name: FlagName, nowMs: number): PastMoment | undefined {
  const text = flags.get(name);
  const parsed = parseMoment(typeof text === 'string' ? text : 'now', nowMs);
  if (parsed.kind === 'refused') {
    throw new UsageError(`--${name} ${JSON.stringify(text)}: ${parsed.reason}`);
  }
  return parsed.wanted.kind === 'now' ? undefined : parsed.wanted;
}

type SearchArguments = Parameters<typeof searchMoment>;

async function searchMoment(
  wanted: PastMoment,
  past: CommandPast,
  io: CommandIo,
  { registryRoot, merge }: Pick<ConnectionTarget, 'registryRoot' | 'merge'>,
): Promise<FoundMoment> {
  if (wanted.kind === 'time' && merge !== undefined && wanted.atMs > merge.endMs) {
    const end = `${calendarDay(merge.endMs)} ${clockTime(merge.endMs)}`;
    throw new ExpectedError(`The backup ends at ${end}: specify an earlier time, or none.`);
  }
  const client = past.decrypt(past.probes);
  return findMoment(wanted, {
    client,
    past: past.probes.past,
    clock: merge?.clock ?? [],
    nowMs: io.now(),
    signal: io.signal,
    registryRoots: likelyRoots(registryRoot),
    reads: createPacedReads(client, io),
  });
}

function createRefusal(
  { reason, oldestUndated }: Extract<FoundMoment, { kind: 'refused' }>,
  past: CommandPast,
  io: CommandIo,
  reader: MomentReader,
): ExpectedError {
  return oldestUndated === undefined
    ? new ExpectedError(reason)
    : new CandidatesError(`${reason}\n${describeRevisionSearch(oldestUndated, past, io, reader)}`);
}

/**
 * Finds a moment, also in the WAL. If no clock dates it, all candidates must give the reader the same keys.
 * @throws ExpectedError when it cannot be read, or its revision is not known
 */
export async function findPastMoment(
  wanted: PastMoment,
  storedClient: EtcdClient,
  io: CommandIo,
  target: PastTarget & Pick<ConnectionTarget, 'merge'>,
  reader: MomentReader,
): Promise<Moment> {
  const past = new CommandPast(storedClient, target, io);
  const found = await searchMoment(wanted, past, io, target);
  if (found.kind === 'refused') {
    throw createRefusal(found, past, io, reader);
  }
  return found.kind === 'moment' ? found.moment : settleCandidates(found.candidates, past, io, reader);
}

/**
 * Finds the moment of `--since`. A time before the WAL's first known time means the whole WAL, with a note on
 * stderr. Without a clock, it is the earliest candidate. `isCut` is true if the cluster is older than that WAL.
 * @throws ExpectedError
 */
export async function findStart(
  ...search: SearchArguments
): Promise<{ readonly moment: Moment; readonly newest: number; readonly isCut: boolean }> {
  const [, past, io] = search;
  const found = await searchMoment(...search);
  if (found.kind === 'moment') {
    return { ...found, isCut: false };
  }
  if (found.kind === 'candidates') {
    await writeHint(io, `${describeCandidates(found.candidates)}. The changes begin after the earliest.\n`);
    return { moment: found.candidates.earliest, newest: found.newest, isCut: false };
  }
  if (found.oldestLogged === undefined) {
    throw createRefusal(found, past, io, { nameRevision: (since) => ({ since }) });
  }
  const { oldestLogged: revision, newest, isCompacted: isCut } = found;
  const text = `The WAL has no time that early, so all of it is shown, since rev ${formatNumber(revision)}.`;
  await writeHint(io, `${text}\n`);
  return { moment: { revision, time: undefined }, newest, isCut };
}

/**
 * Finds the revision to read at; 0 is the current one. The revision of a time is printed on stderr.
 * `side` is the flag of a diff that has the time, in place of `--at`.
 * @throws ExpectedError as `findPastMoment` does
 */
export async function findRevision(
  wanted: PastMoment | undefined,
  storedClient: EtcdClient,
  io: CommandIo,
  target: ConnectionTarget,
  { side, ...reader }: MomentReader & { readonly side?: 'from' | 'to' } = {},
): Promise<number> {
  if (wanted === undefined) {
    return 0;
  }
  if (wanted.kind === 'revision') {
    return wanted.revision;
  }
  const ofSide = side !== undefined && { nameRevision: (revision: string) => ({ [side]: revision }) };
  const moment = await findPastMoment(wanted, storedClient, io, target, { ...ofSide, ...reader });
  await writeHint(io, `${side ?? 'as of'} ${formatPastRevision(moment, io.now())}\n`);
  return moment.revision;
}

/** The state that `momentFlags` name. */
export interface OpenMoment {
  /** 0 is the current one. */
  readonly revision: number;
  readonly past: CommandPast;
  readonly target: ConnectionTarget;
}

/** Connects, finds the moment of `--at` or `--rev`, and runs `use` as `CommandPast.run` does. */
export function withMoment(
  invocation: Invocation,
  use: (moment: OpenMoment) => Promise<number>,
  { withUnplaced = false, ...reader }: MomentReader & { readonly withUnplaced?: boolean } = {},
): Promise<number> {
  const { flags, io } = invocation;
  const wanted = parseMomentFlags(flags, io.now());
  return withClient({ ...invocation, canReadFile: true }, async (client, target) => {
    const revision = await findRevision(wanted, client, io, target, reader);
    const past = new CommandPast(client, target, io, revision > 0, withUnplaced);
    return past.run(() => use({ revision, past, target }));
  });
}
