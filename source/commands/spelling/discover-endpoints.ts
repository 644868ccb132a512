import { resolveEndpoints } from '../etcdctl/cluster/srv-records.js';
import { etcdctlTable } from '../etcdctl/table.js';
import { type FlagValues, type Invocation, UsageError } from '../shared/command.js';
import { convertFlags } from './run-as-etcdctl.js';

/** Replaces `--discovery-srv` by the endpoints that DNS names. */
export async function discoverEndpoints({
  flags,
  io,
}: Pick<Invocation, 'flags' | 'io'>): Promise<FlagValues> {
  if (flags.has('endpoints')) {
    throw new UsageError('use only one of --endpoints and --discovery-srv');
  }
  const endpoints = await resolveEndpoints({ flags: convertFlags(flags, [etcdctlTable]), io });
  const found = new Map([...flags].filter(([name]) => !name.includes('discovery')));
  if (flags.get('insecure-discovery') === false && !flags.has('tls-server-name')) {
    found.set('tls-server-name', String(flags.get('discovery-srv')));
  }
  return found.set('endpoints', endpoints.join());
}
