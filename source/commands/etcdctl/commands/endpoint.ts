/** The commands that go to each endpoint by itself. */

import { AlarmType } from '../../../../proto/generated/etcdserverpb.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import type { Cluster, Send } from '../cluster/cluster.js';
import { describeError, failWith, isLoginFailure } from '../cluster/describe-error.js';
import type { Context } from '../context.js';
import { exitCodes, generalError } from '../exit-error.js';
import { enumName, formatDuration } from '../go/format.js';
import type { EndpointHealth, EndpointResponse } from '../printers/printer.js';

interface Target {
  readonly endpoint: string;
  readonly member: Cluster;
}

async function listTargets(context: Context): Promise<readonly Target[]> {
  const cluster = await context.connect();
  let { endpoints } = cluster.settings;
  if (context.flags.bool('cluster')) {
    const { members } = await cluster
      .request((client, options) => client.cluster.memberList({ linearizable: true }, options))
      .catch(
        failWith(
          exitCodes.error,
          (reason) => `failed to fetch endpoints from etcd cluster member list: ${reason}`,
        ),
      );
    endpoints = members.flatMap(({ clientURLs }) => clientURLs);
  }
  return endpoints.map((endpoint) => ({ endpoint, member: cluster.only(endpoint) }));
}

/** Describes the failure of one endpoint. Rethrows an error that ends the whole command. */
function describeFailure(error: unknown, { io }: Context): string {
  if (io.signal.aborted || !(error instanceof EtcdError) || isLoginFailure(error)) {
    throw error;
  }
  return describeError(error);
}

export async function health(context: Context): Promise<void> {
  // etcdctl lists the endpoints in the order of their responses.
  const results: EndpointHealth[] = [];
  await Promise.all((await listTargets(context)).map(async (each) => results.push(await checkHealth(each))));
  context.io.signal.throwIfAborted();
  await context.print(context.printer.endpointHealth(results));
  const unhealthy = results.filter(({ error }) => error !== '');
  for (const { endpoint, error } of context.isSimple ? unhealthy : []) {
    await context.warn(`${endpoint} is unhealthy: failed to commit proposal: ${error}`);
  }
  if (unhealthy.length > 0) {
    throw generalError('unhealthy cluster');
  }
}

async function checkHealth({ endpoint, member }: Target): Promise<EndpointHealth> {
  const startedMs = performance.now();
  // A denied read has passed the quorum, too.
  const failure = await member
    .request((client, options) => client.kv.range({ key: Buffer.from('health') }, options))
    .then(
      () => undefined,
      (error: unknown) =>
        error instanceof EtcdError && error.kind === 'permission-denied' ? undefined : error,
    );
  const took = isLoginFailure(failure) ? '' : formatDuration(performance.now() - startedMs);
  return {
    endpoint,
    took,
    error: failure === undefined ? await describeAlarms(member) : describeError(failure),
  };
}

function describeAlarms(member: Cluster): Promise<string> {
  return member
    .request((client, options) => client.maintenance.alarm({}, options))
    .then(
      ({ alarms }) =>
        alarms.length === 0
          ? ''
          : `Active Alarm(s): ${alarms.map(({ alarm }) => `${enumName(AlarmType, alarm)} `).join('')}`,
      () => 'Unable to fetch the alarm list',
    );
}

/** Asks one endpoint after the other, and reports the endpoints that fail. */
async function askEach<Response>(context: Context, what: string, send: Send<Response>) {
  const responses: EndpointResponse<Response>[] = [];
  let failure: string | undefined;
  for (const { endpoint, member } of await listTargets(context)) {
    try {
      responses.push({ endpoint, response: await member.request(send) });
    } catch (error) {
      failure = describeFailure(error, context);
      await context.warn(`Failed to get the ${what} of endpoint ${endpoint} (${failure})`);
    }
  }
  return { responses, failure };
}

export async function status(context: Context): Promise<number> {
  const { responses, failure } = await askEach(context, 'status', (client, options) =>
    client.maintenance.status(options),
  );
  await context.print(context.printer.endpointStatus(responses));
  return failure === undefined ? 0 : exitCodes.error;
}

export async function hashKv(context: Context): Promise<void> {
  const revision = context.flags.int('rev');
  const { responses, failure } = await askEach(context, 'hash', (client, options) =>
    client.maintenance.hashKv(revision, options),
  );
  await context.print(context.printer.endpointHashKv(responses));
  if (failure !== undefined) {
    throw generalError(failure);
  }
}

export async function defragment(context: Context): Promise<number> {
  let exitCode = 0;
  for (const { endpoint, member } of await listTargets(context)) {
    const startedMs = performance.now();
    const failure = await member
      .change({}, (client, options) => client.maintenance.defragment(options))
      .then(
        () => undefined,
        (error: unknown) => describeFailure(error, context),
      );
    const subject = `etcd member[${endpoint}]. took ${formatDuration(performance.now() - startedMs)}`;
    if (failure === undefined) {
      await context.say(`Finished defragmenting ${subject}`);
    } else {
      await context.warn(`Failed to defragment ${subject}. (${failure})`);
      exitCode = exitCodes.error;
    }
  }
  return exitCode;
}
