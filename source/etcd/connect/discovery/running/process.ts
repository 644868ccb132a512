/** Decides how far a process outside the containers of root's runtimes is trusted. */

import { readlink } from 'node:fs/promises';
import { readEnvironment } from '../../../../base/current-run.js';
import { listAncestors } from '../../../../base/files/real-path.js';
import { type HostFiles, readText, statFile } from '../../../../host/host-files.js';
import { findPodUid } from '../../../../host/load/process-owner.js';
import type { RunningProgram } from '../../../../host/processes/running-program.js';
import { isWithin } from '../../../../host/resolve-links.js';
import { ConnectionError } from '../../connection-error.js';
import { readAccounts } from '../accounts.js';
import { catchFailure } from '../optional-files.js';
import { describeStart, hasDefaultAddress, type Instance } from './instance.js';

export async function describeProcess(host: HostFiles, program: RunningProgram): Promise<Instance> {
  const { pid, uid, args, variables = new Map<string, string>() } = program;
  const running = { label: `etcd process ${pid}`, isRunning: true, program };
  const objection = await findObjection(host, program);
  if (objection !== undefined) {
    return { ...running, candidate: new ConnectionError(objection), isUnrelated: true };
  }
  const locateIf = (isAllowed: (path: string) => Promise<boolean>) => async (inside: string) => {
    const path = await program.locate(inside);
    return path !== undefined && (isOperator(uid) || (await isAllowed(path).catch(() => false)))
      ? path
      : undefined;
  };
  const locateFile = locateIf((path) => mayRead(host, program, path));
  const candidate = await catchFailure(
    describeStart(host, {
      source: 'process',
      evidence: running.label,
      installation: { kind: 'service' },
      launch: { args, variables, image: undefined, hasHostNetwork: true, isLiteral: true },
      locateFile,
      guessData: program.guessPath,
      locateData: locateIf(async (path) => (await statFile(host, path)).uid === uid),
    }),
  );
  if (candidate instanceof ConnectionError || candidate.etcd === undefined) {
    return { ...running, candidate };
  }
  const output = await readlink(`${await host.actualPath('/proc')}/${pid}/fd/2`).catch(() => '');
  const etcd = {
    ...candidate.etcd,
    pid,
    outputFile: /^\/(?!dev\/)/u.test(output) ? await locateFile(output) : undefined,
  };
  const isDeployed = hasDefaultAddress(candidate) && candidate.servingCertificate !== undefined;
  return {
    ...running,
    candidate: { ...candidate, etcd },
    isUnrelated: !isDeployed && isTemporary(etcd.dataDirectory, program),
  };
}

const isOperator = (uid: number): boolean => uid === 0 || uid === process.getuid?.();

async function findObjection(host: HostFiles, program: RunningProgram): Promise<string | undefined> {
  if (findPodUid(program.cgroup) !== undefined) {
    return 'it runs in a pod, so it may belong to a tenant';
  }
  if (program.variables === undefined) {
    return 'this user may not inspect it, so run with sudo';
  }
  const account = (await readAccounts(host)).find(({ uid }) => uid === program.uid);
  if (!isOperator(program.uid) && account?.name !== 'etcd') {
    return `it belongs to the user ${account?.name ?? program.uid}`;
  }
  return program.hasHostNetwork ? undefined : 'it runs in another network namespace';
}

/** Test suites such as envtest start etcd on a free port, with temporary data. */
export const isTemporary = (data: string | undefined, { variables }: RunningProgram): boolean =>
  data === undefined ||
  ['/tmp', '/var/tmp', '/dev/shm', '/proc', variables?.get('TMPDIR'), readEnvironment()['TMPDIR']].some(
    (directory) => directory && isWithin(data, directory),
  );

/** A process can name any file in its arguments, such as a key that only root may read. ACLs are not read. */
async function mayRead(host: HostFiles, { pid, uid }: RunningProgram, path: string): Promise<boolean> {
  const status = await readText(host, `/proc/${pid}/status`);
  const groups = (
    status
      .match(/^(?:Gid:\s+\d+|Groups:.*)/gmu)
      ?.join()
      .match(/\d+/gu) ?? []
  ).map(Number);
  const files = await Promise.all(listAncestors(path).map((each) => statFile(host, each)));
  return files.every((file) => {
    const shift = file.uid === uid ? 6 : groups.includes(file.gid) ? 3 : 0;
    return ((file.mode >> shift) & (file.isDirectory() ? 0o1 : 0o4)) !== 0;
  });
}
