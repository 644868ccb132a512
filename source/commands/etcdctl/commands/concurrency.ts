import { once } from 'node:events';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { describeDiscontinuity } from '../../../etcd/client/continuity/discontinuity.js';
import { campaign, guardHolding, type Holding, observe } from '../../../etcd/concurrency/queue.js';
import { openSession, type Session, SessionExpiredError } from '../../../etcd/concurrency/session.js';
import { argumentBytes } from '../../shared/argument-bytes.js';
import type { Context } from '../context.js';
import { badArguments, ExitError, exitCodes, generalError } from '../exit-error.js';
import { runChild } from '../run-child.js';

const lossReasons = 'its key was deleted, or its lease was revoked or could not be renewed in time';

/** The drop-in is given no connection. */
const isDropIn = ({ connection }: Context): boolean => connection === undefined;

export async function lock(context: Context): Promise<void> {
  const [name, ...command] = context.operands;
  if (name === undefined) {
    throw badArguments('lock takes a lock name argument and an optional command to execute');
  }
  const stopped = command.length === 0 ? '' : ' The command is stopped: check how far it got.';
  const loss = `the lock ${safeText(name)} is lost, and another client may hold it: ${lossReasons}.${stopped} To outlast a longer outage of etcd, raise --ttl`;
  const place = { name, value: '', ttl: context.flags.int('ttl'), expiry: 'session expired', loss };
  await holdFirstPlace(
    context,
    place,
    command.length === 0
      ? undefined
      : ({ key, revision }, lost) =>
          runChild(
            command,
            { ETCD_LOCK_KEY: Buffer.from(key).toString(), ETCD_LOCK_REV: String(revision) },
            context.io,
            lost,
          ),
  );
}

export async function elect(context: Context): Promise<void> {
  const [name, value, extra] = context.operands;
  if (name === undefined || extra !== undefined) {
    throw badArguments('elect takes one election name argument and an optional proposal argument');
  }
  if (context.flags.bool('listen') !== (value === undefined)) {
    throw badArguments(
      value === undefined ? 'no proposal argument but -l not set' : 'proposal given but -l is set',
    );
  }
  if (value !== undefined) {
    const loss = `this candidate has lost its place in ${safeText(name)}, and another client may lead: ${lossReasons}. Campaign again`;
    return holdFirstPlace(context, { name, value, ttl: 0, expiry: 'elect: session expired', loss });
  }
  const cluster = await connectWithWarnings(context);
  const key = argumentBytes(`${name}/`);
  await cluster.request(
    (client, options) => client.kv.range({ key, countOnly: true }, options),
    'half-minute',
  );
  for await (const response of observe(cluster.client, argumentBytes(name), context.io.signal)) {
    await context.print(context.printer.get(response));
  }
}

/** The client of the drop-in reports no discontinuity, so the drop-in stays as silent as etcdctl. */
async function connectWithWarnings(context: Context) {
  const cluster = await context.connect();
  cluster.client.onDiscontinuity(
    (found) => void context.warn(`Warning: ${describeDiscontinuity(found)}`).catch(() => undefined),
  );
  return cluster;
}

interface Place {
  readonly name: string;
  readonly value: string;
  /** Seconds; 0 for the default. */
  readonly ttl: number;
  /** etcdctl's message for a lost session. */
  readonly expiry: string;
  /** Our message if the session ends after it has reached the first place. */
  readonly loss: string;
}

/** Waits for the lock or the leadership, and keeps it during `work`. Without work it prints the key, and waits for a signal. */
async function holdFirstPlace(
  context: Context,
  place: Place,
  work?: (holding: Holding, lost?: AbortSignal) => Promise<void>,
): Promise<void> {
  const { signal } = context.io;
  const cluster = await connectWithWarnings(context);
  const failWaiting = (error: unknown): never => {
    throw signal.aborted
      ? new ExitError(exitCodes.error, 'context canceled', { cause: signal.reason })
      : error;
  };
  const session = await cluster
    .request((client) => openSession(client, place.ttl, signal), 'half-minute')
    .catch(failWaiting);
  const nameHolder = (key: Uint8Array) =>
    void context
      .warn(`waiting for ${keyText(key)}, which holds ${safeText(place.name)}`)
      .catch(() => undefined);
  let { expiry } = place;
  try {
    const holding = await campaign(
      session,
      argumentBytes(place.name),
      argumentBytes(place.value),
      signal,
      // etcdctl waits silently.
      isDropIn(context) ? undefined : nameHolder,
    ).catch(failWaiting);
    expiry = isDropIn(context) ? expiry : place.loss;
    await cluster.record('done', { key: keyText(holding.key) }, holding.response.header?.clusterId ?? 0n);
    if (work !== undefined) {
      return await whileHolding(context, session, holding, (lost) => work(holding, lost));
    }
    await whileHolding(context, session, holding, async (lost = session.expired) => {
      await context.print(context.printer.get(holding.response));
      const ended = AbortSignal.any([signal, lost]);
      if (!ended.aborted) {
        await once(ended, 'abort');
      }
      lost.throwIfAborted();
    });
    await holding.release();
  } catch (error) {
    throw error instanceof SessionExpiredError ? generalError(expiry) : error;
  } finally {
    await session.close();
  }
}

/**
 * etcdctl does not watch its key, so the drop-in's work gets no signal.
 * @throws SessionExpiredError if the place was lost, whatever the result of the work is
 */
async function whileHolding(
  context: Context,
  session: Session,
  holding: Holding,
  work: (lost?: AbortSignal) => Promise<void>,
): Promise<void> {
  if (isDropIn(context)) {
    return work();
  }
  const guard = guardHolding(session, holding);
  await work(guard.lost).finally(async () => {
    await guard.close();
    guard.lost.throwIfAborted();
  });
}
