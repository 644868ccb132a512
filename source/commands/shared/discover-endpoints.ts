import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { type FlagValues, type Invocation, UsageError } from './command.js';
import { parseTextFlag } from './text-flag.js';

/** Replaces `--discovery-srv` by the endpoints that DNS names. Its variable counts if nothing else names a cluster. */
export async function discoverEndpoints({ flags, io: { env } }: Invocation): Promise<FlagValues> {
  const other = (['endpoints', 'context'] as const).find((name) => flags.has(name));
  const typed = parseTextFlag(flags, 'discovery-srv');
  if (typed && other !== undefined) {
    throw new UsageError(`use only one of --${other} and --discovery-srv`);
  }
  const domain = typed || (other === undefined && !env['ETCDCTL_ENDPOINTS'] && env['ETCDCTL_DISCOVERY_SRV']);
  if (!domain) {
    return flags;
  }
  const source = safeText(`${typed ? '--discovery-srv' : 'ETCDCTL_DISCOVERY_SRV'}=${domain}`);
  const name = parseTextFlag(flags, 'discovery-srv-name') ?? env['ETCDCTL_DISCOVERY_SRV_NAME'] ?? '';
  const requiresTls = /^(?:0|f|false)$/iu.test(
    String(flags.get('insecure-discovery') ?? env['ETCDCTL_INSECURE_DISCOVERY']),
  );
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
