import { readlink } from 'node:fs/promises';
import { tryRead } from './failed-reads.js';
import type { HostFiles } from './host-files.js';
import { findProcesses, readKernelFile } from './kernel-files.js';

/** A program with which somebody changes the control plane. */
export interface OperatorProcess {
  readonly pid: number;
  /** Such as `kubeadm upgrade`. It has no argument of the process that could be a secret. */
  readonly command: string;
}

const changingCommands: Readonly<Record<string, readonly string[]>> = {
  kubeadm: ['init', 'join', 'upgrade', 'reset', 'certs renew'],
  etcdctl: ['snapshot restore'],
  etcdutl: ['snapshot restore', 'defrag'],
  etcdscope: ['snapshot restore'],
};

/** Leaves out this process and its children, and the processes of containers, which have other files. */
export async function listOperatorProcesses(host: HostFiles): Promise<readonly OperatorProcess[]> {
  const root = await host.actualPath('/proc');
  const readMounts = (pid: number | string) => tryRead(`${root}/${pid}/ns/mnt`, (path) => readlink(path));
  const found: OperatorProcess[] = [];
  for (const { pid, name, parentPid } of await findProcesses(root, Object.keys(changingCommands))) {
    if (pid === process.pid || parentPid === process.pid) {
      continue;
    }
    const args = (await readKernelFile(`${root}/${pid}/cmdline`)).split('\0').slice(1);
    const command = changingCommands[name]?.find((each) => ` ${args.join(' ')} `.includes(` ${each} `));
    if (command !== undefined && (await readMounts(pid)) === (await readMounts('self'))) {
      found.push({ pid, command: `${name} ${command}` });
    }
  }
  return found;
}
