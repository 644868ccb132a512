import { setTimeout as sleep } from 'node:timers/promises';
import { EtcdError } from '../../../etcd/client/errors.js';
import { failWith } from '../cluster/describe-error.js';
import { type Context, requireOperands } from '../context.js';
import { badArguments, ExitError, exitCodes } from '../exit-error.js';
import { formatLeaseId } from '../go/format.js';
import { parseInteger } from '../go/parse-integer.js';
import { line } from '../printers/output.js';

const failAsConnection = failWith(exitCodes.badConnection);

function parseLeaseId(context: Context, usage: string): bigint {
  const [text] = requireOperands(context, 1, usage);
  return parseInteger(text, 'Int', 16, (reason) =>
    badArguments(`bad lease ID arg (${reason}), expecting ID in Hex`),
  );
}

export async function grant(context: Context): Promise<void> {
  const [text] = requireOperands(context, 1, 'lease grant command needs TTL argument');
  const seconds = Number(parseInteger(text, 'Int', 10, (reason) => badArguments(`bad TTL (${reason})`)));
  const ttl = Math.max(Number.MIN_SAFE_INTEGER, Math.min(seconds, Number.MAX_SAFE_INTEGER));
  const response = await (await context.connect())
    .change({ ttl }, (client, options) => client.lease.grant({ ttl }, options))
    .catch(failWith(exitCodes.error, (reason) => `failed to grant lease (${reason})`));
  await context.print(context.printer.leaseGrant(response));
}

export async function revoke(context: Context): Promise<void> {
  const id = parseLeaseId(context, 'lease revoke command needs 1 argument');
  const response = await (await context.connect())
    .change({ lease: formatLeaseId(id) }, (client, options) => client.lease.revoke(id, options))
    .catch(failWith(exitCodes.error, (reason) => `failed to revoke lease (${reason})`));
  await context.print(context.printer.acknowledge(response, [line(`lease ${formatLeaseId(id)} revoked`)]));
}

export async function timeToLive(context: Context): Promise<void> {
  const id = parseLeaseId(context, 'lease timetolive command needs lease ID as argument');
  const keys = context.flags.bool('keys');
  const response = await (await context.connect())
    .request((client, options) => client.lease.timeToLive({ id, keys }, options), 'half-minute')
    .catch(failAsConnection);
  await context.print(context.printer.leaseTimeToLive(response, keys));
}

export async function list(context: Context): Promise<void> {
  const response = await (await context.connect())
    .request((client, options) => client.lease.list(options), 'half-minute')
    .catch(failAsConnection);
  await context.print(context.printer.leaseList(response));
}

export async function keepAlive(context: Context): Promise<void> {
  const id = parseLeaseId(context, 'lease keep-alive command needs lease ID as argument');
  const cluster = await context.connect();
  const first = await cluster
    .request((client, options) => client.lease.keepAliveOnce(id, options), 'half-minute')
    .catch(failAsConnection);
  if (context.flags.bool('once')) {
    if (first.ttl <= 0) {
      throw new ExitError(exitCodes.badConnection, 'etcdserver: requested lease not found');
    }
    return context.print(context.printer.leaseKeepAlive(first));
  }
  for (let response = first; response.ttl > 0;) {
    await context.print(context.printer.leaseKeepAlive(response));
    const intervalMs = Math.min((response.ttl * 1_000) / 3, 2 ** 30);
    await sleep(intervalMs, undefined, { signal: context.io.signal });
    // The lease lasts for two more intervals. A member that is silent for one of them leaves time for another.
    const renew = () =>
      cluster.request((client, options) => client.lease.keepAliveOnce(id, options), intervalMs);
    response = await renew()
      .catch(renew)
      .catch((error: unknown) => {
        const isLate = error instanceof ExitError || (error instanceof EtcdError && error.kind === 'timeout');
        return isLate ? { ...first, ttl: 0 } : failAsConnection(error);
      });
  }
  if (context.isSimple) {
    await context.say(`lease ${formatLeaseId(id)} expired or revoked.`);
  }
}
