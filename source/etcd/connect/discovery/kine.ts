import { posix } from 'node:path';
import type { HostFiles } from '../../../host/host-files.js';
import type { HostSqlStore } from '../../distributions/installation.js';
import type { Candidate } from './candidate.js';
import { createRemoteCandidate } from './etcd-server.js';

interface KineSetup extends Pick<HostSqlStore, 'distribution' | 'unit'> {
  readonly socket: string;
  /** kine's `--endpoint`, which may hold a password. Undefined for the default. */
  readonly dataSource: string | undefined;
  /** kine's working directory. */
  readonly directory: string;
}

/** The socket need not exist: triage then says that the store does not respond. */
export async function createKineCandidate(host: HostFiles, setup: KineSetup): Promise<Candidate> {
  const { distribution, unit, socket, dataSource = 'sqlite://', directory } = setup;
  const [, driver = 'another database', rest = ''] = /^([a-z][a-z0-9]*):\/\/(.*)$/su.exec(dataSource) ?? [];
  const path = rest.replace(/^file:(?:\/\/)?|\?.*$/gsu, '') || 'db/state.db';
  const databaseFile = driver === 'sqlite' ? posix.resolve(directory, path) : undefined;
  const endpoint = `unix://${await host.actualPath(socket)}`;
  const evidence = `${distribution} with kine on ${databaseFile ?? driver}`;
  return {
    ...createRemoteCandidate({ source: distribution, evidence, endpoints: [endpoint] }),
    sqlStore: { distribution, unit, endpoint, databaseFile },
  };
}
