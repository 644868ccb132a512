import { AlarmType } from '../../../proto/generated/etcdserverpb.js';
import { explainError } from '../../base/errors/explain-error.js';
import { duration } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { ignoreDenied } from '../../etcd/client/read-failure.js';
import type { Command, Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter, type Result } from '../shared/output/printer.js';
import { rightAligned } from '../shared/output/table.js';
import { write } from '../shared/output/write.js';

export const healthCommand: Command = {
  name: 'health',
  summary: 'check that each endpoint can serve a linearizable read',
  operands: '',
  flags: [formatFlag],
  exitCodes: [
    { code: 0, meaning: 'every endpoint is healthy' },
    { code: 1, meaning: 'an endpoint is unhealthy, or the check failed' },
  ],
  examples: {
    'etcdscope health': 'check every endpoint, and its alarms',
    'etcdscope health -w json': 'print the result as JSON, for monitoring',
  },
  run: (invocation) => withClient(invocation, (client) => showHealth(client, invocation)),
};

interface EndpointHealth {
  readonly endpoint: string;
  readonly healthy: boolean;
  readonly tookMs: number;
  readonly error: string;
  /** True when the user may not list alarms. */
  readonly areAlarmsUnchecked?: boolean;
}

async function showHealth(client: EtcdClient, { flags, io }: Invocation): Promise<number> {
  const results = await Promise.all(client.endpoints.map((endpoint) => checkEndpoint(client, endpoint, io)));
  await createPrinter({ flags, io }).print(describeHealth(results));
  if (results.some(({ areAlarmsUnchecked }) => areAlarmsUnchecked)) {
    await write(io.stderr, 'alarms were not checked, because this user may not list them: use --user root\n');
  }
  return results.every((result) => result.healthy) ? 0 : 1;
}

/**
 * Checks as etcdctl does: a linearizable read of the key `health`, then alarms. "Permission denied" is
 * healthy.
 */
async function checkEndpoint(
  client: EtcdClient,
  endpoint: string,
  io: Invocation['io'],
): Promise<EndpointHealth> {
  const started = io.now();
  const createResult = (error: string): EndpointHealth => ({
    endpoint,
    healthy: error === '',
    tookMs: io.now() - started,
    error,
  });
  try {
    await client.kv
      .range({ key: Buffer.from('health') }, { endpoint, signal: io.signal })
      .catch(ignoreDenied);
    if (!(await client.readCapabilities({ endpoint, signal: io.signal })).hasRaft) {
      return createResult('');
    }
    const listed = await client.maintenance.alarm({}, { endpoint, signal: io.signal }).catch(ignoreDenied);
    if (listed === undefined) {
      return { ...createResult(''), areAlarmsUnchecked: true };
    }
    const raised = listed.alarms.map(({ alarm }) => (alarm === AlarmType.NOSPACE ? 'NOSPACE' : 'CORRUPT'));
    return createResult(raised.length === 0 ? '' : `alarm raised: ${[...new Set(raised)].join(', ')}`);
  } catch (error) {
    // A cancelled check says nothing about the endpoint.
    io.signal.throwIfAborted();
    return createResult(explainError(error));
  }
}

const describeHealth = (results: readonly EndpointHealth[]): Result => ({
  json: () =>
    results.map(({ endpoint, healthy, tookMs, error }) => ({
      endpoint,
      healthy,
      tookMs: Math.round(tookMs),
      error: error || undefined,
    })),
  text: () => results.map(simpleLine).join(''),
  table: () => ({
    columns: ['ENDPOINT', 'HEALTH', rightAligned('TOOK'), 'ERROR'],
    rows: results.map(({ endpoint, healthy, tookMs, error }) => [
      safeText(endpoint),
      healthy ? '● healthy' : '✖ unhealthy',
      duration(tookMs),
      safeText(error),
    ]),
  }),
});

function simpleLine({ endpoint, healthy, tookMs, error }: EndpointHealth): string {
  const name = safeText(endpoint);
  return healthy
    ? `● ${name} is healthy: committed a read in ${duration(tookMs)}\n`
    : `✖ ${name} is unhealthy: ${safeText(error)}\n`;
}
