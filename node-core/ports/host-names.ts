import { lookup, resolveSrv } from 'node:dns/promises';
import { searchSrv } from '../shared/srv-search.js';

/** Finds hosts and services by name. */
export interface NameService {
  /** Returns the targets of a SRV record. */
  resolveSrv(record: string): Promise<readonly { readonly name: string; readonly port: number }[]>;
  /** Returns the address that a connection to the host would use. */
  resolveHost(host: string): Promise<string>;
}

/** Asks as this host is set up. */
export const hostNames: NameService = {
  resolveSrv: (record) => searchSrv(record, resolveSrv),
  resolveHost: async (host) => (await lookup(host)).address,
};
