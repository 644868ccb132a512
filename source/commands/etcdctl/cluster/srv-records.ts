import { resolveSrv } from 'node:dns/promises';
import { errorMessage } from '../../../../node-core/ports/error-message.js';
import type { Call } from '../command-line/command-table.js';
import { ExitError, exitCodes } from '../exit-error.js';
import { quote } from '../go/format.js';
import { writeText } from '../printers/output.js';

/** Reads the endpoints of `--discovery-srv` from DNS. @throws ExitError if there are no records */
export async function resolveEndpoints({
  flags,
  io,
}: Pick<Call, 'flags' | 'io'>): Promise<readonly string[]> {
  const name = flags.string('discovery-srv-name');
  const lookUp = async (scheme: string, service: string) => {
    const records = await resolveSrv(
      `_${service}${name && `-${name}`}._tcp.${flags.string('discovery-srv')}`,
    );
    return records.map((record) => `${scheme}://${record.name}:${record.port}`);
  };
  const [secure, plain] = await Promise.allSettled([
    lookUp('https', 'etcd-client-ssl'),
    lookUp('http', 'etcd-client'),
  ]);
  if (secure.status === 'rejected' && plain.status === 'rejected') {
    throw new ExitError(
      exitCodes.error,
      `dns lookup errors: ${errorMessage(secure.reason)} and ${errorMessage(plain.reason)}`,
    );
  }
  const [secureUrls = [], plainUrls = []] = [secure, plain].map((each) =>
    each.status === 'fulfilled' ? each.value : [],
  );
  if (flags.bool('insecure-discovery')) {
    return [...secureUrls, ...plainUrls];
  }
  await writeText(
    io.stderr,
    plainUrls.map((url) => `ignoring discovered insecure endpoint ${quote(url)}\n`).join(''),
  );
  return secureUrls;
}
