import dns from 'node:dns/promises';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { isMissingRecord, searchSrv } from '../../../node-core/shared/srv-search.js';

interface SrvQuery {
  readonly domain: string;
  /** The suffix of the service. Empty for none. */
  readonly name: string;
  readonly requiresTls: boolean;
}

interface SrvEndpoints {
  readonly endpoints: readonly string[];
  /** The endpoints without TLS, if TLS is required. */
  readonly ignored: readonly string[];
  /** DNS is not authenticated, so a host outside the domain must have a certificate for the domain. */
  readonly serverName: string | undefined;
}

/** Reads the endpoints of `--discovery-srv` from DNS. @throws ExpectedError if there are no records */
export async function resolveEndpoints({ domain, name, requiresTls }: SrvQuery): Promise<SrvEndpoints> {
  const failures: string[] = [];
  const lookUp = (service: string) => {
    const record = `_${service}${name && `-${name}`}._tcp.${domain}`;
    return searchSrv(record, dns.resolveSrv).catch((error: unknown) => {
      failures.push(`lookup ${record}: ${isMissingRecord(error) ? 'no such host' : errorCode(error)}`);
      return [];
    });
  };
  const [secure, plain] = await Promise.all([lookUp('etcd-client-ssl'), lookUp('etcd-client')]);
  if (failures.length === 2) {
    throw new ExpectedError(
      `dns lookup errors: ${failures.toSorted((one, other) => other.length - one.length).join(' and ')}`,
    );
  }
  const toUrls = (scheme: string, records: typeof secure) =>
    records.map((each) => `${scheme}://${each.name}:${each.port}`);
  const zone = `.${domain.replace(/\.$/u, '')}`.toLowerCase();
  const isInside = secure.every((each) => `.${each.name}`.toLowerCase().endsWith(zone));
  return {
    endpoints: [...toUrls('https', secure), ...(requiresTls ? [] : toUrls('http', plain))],
    ignored: requiresTls ? toUrls('http', plain) : [],
    serverName: requiresTls && !isInside ? domain : undefined,
  };
}
