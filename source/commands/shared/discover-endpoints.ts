import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { type Environment, findSetting } from '../../etcd/connect/flags.js';
import { variableName } from '../../messages/command-text.js';
import { type FlagValues, type Invocation, parseTextFlag, UsageError } from './command.js';

const discoveryFlags = ['discovery-srv', 'discovery-srv-name', 'insecure-discovery'] as const;

/** The values of the discovery's flags, or else of their variables. These count if nothing else names a cluster. */
export function findDiscovery(
  flags: FlagValues,
  env: Environment,
): Partial<Record<(typeof discoveryFlags)[number], string>> {
  const isNamed = flags.has('context') || findSetting('endpoints', flags, env) !== undefined;
  const domain = flags.get('discovery-srv') || (!isNamed && env['ETCDCTL_DISCOVERY_SRV']);
  if (!domain) {
    return {};
  }
  const values = discoveryFlags.flatMap((name) => {
    const value = flags.get(name) ?? (env[variableName(name)] || undefined);
    return value === undefined ? [] : [[name, String(value)]];
  });
  return { ...Object.fromEntries(values), 'discovery-srv': String(domain) };
}

/** Replaces `--discovery-srv` by the endpoints that DNS names. */
export async function discoverEndpoints({ flags, io: { env } }: Invocation): Promise<FlagValues> {
  const other = (['endpoints', 'context'] as const).find((name) => flags.has(name));
  const typed = parseTextFlag(flags, 'discovery-srv');
  if (typed && other !== undefined) {
    throw new UsageError(`use only one of --${other} and --discovery-srv`);
  }
  const discovery = findDiscovery(flags, env);
  const { 'discovery-srv': domain, 'discovery-srv-name': name = '' } = discovery;
  if (domain === undefined) {
    return flags;
  }
  const source = safeText(`${typed ? '--discovery-srv' : 'ETCDCTL_DISCOVERY_SRV'}=${domain}`);
  const requiresTls = /^(?:0|f|false)$/iu.test(discovery['insecure-discovery'] ?? '');
  const { resolveEndpoints } = await import('../../etcd/connect/srv-records.js');
  const { endpoints, serverName } = await resolveEndpoints({ domain, name, requiresTls }).catch(
    (error: unknown) => {
      throw new ExpectedError(
        `${source}: ${safeText(errorMessage(error))}; check the domain, or give --endpoints`,
      );
    },
  );
  if (endpoints.length === 0) {
    throw new ExpectedError(`${source} has no record with TLS, which --insecure-discovery=false requires`);
  }
  const found = new Map([...flags].filter(([flag]) => !flag.includes('discovery')));
  if (serverName !== undefined && !flags.has('tls-server-name')) {
    found.set('tls-server-name', serverName);
  }
  return found.set('endpoints', endpoints.join());
}
