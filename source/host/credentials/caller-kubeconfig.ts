import { needsSudo } from '../../base/sudo/needs-sudo.js';
import { type HostFiles, readText } from '../host-files.js';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface CallerKubeconfig {
  readonly path: string;
  /** kubectl's cache, which shows the servers that it has used. Undefined if the file need not exist. */
  readonly cache: string | undefined;
}

/** Finds the file that kubectl would use in the caller's shell. Undefined if kubectl would merge several files. */
export async function findCallerKubeconfig(
  files: HostFiles,
  environment: Environment,
): Promise<CallerKubeconfig | undefined> {
  const { HOME: home, KUBECONFIG: named } = (await readSudoVariables(files, environment)) ?? environment;
  if (named) {
    return /^\/[^:]+$/u.test(named) ? { path: named, cache: undefined } : undefined;
  }
  // root often passes admin.conf to kubectl, which other users cannot read.
  const cache = home === '/root' ? undefined : `${home}/.kube/cache/discovery`;
  return home ? { path: `${home}/.kube/config`, cache } : undefined;
}

const ancestorsMax = 8;

/** sudo replaces `HOME` and drops `KUBECONFIG`, but its own process still has both. */
async function readSudoVariables(
  files: HostFiles,
  environment: Environment,
): Promise<Environment | undefined> {
  // The parent may be a wrapper such as `timeout`, or the inspector that has started a repair.
  let pid = needsSudo(environment) ? String(process.ppid) : undefined;
  for (let depth = 0; pid !== undefined && depth < ancestorsMax; depth += 1) {
    const status: string = await readText(files, `/proc/${pid}/status`);
    if (status.startsWith('Name:\tsudo\n')) {
      const variables = await readText(files, `/proc/${pid}/environ`);
      const found = variables.matchAll(/(?:^|\0)(HOME|KUBECONFIG)=([^\0]*)/gu);
      return Object.fromEntries([...found].map(([, name, value]) => [name, value]));
    }
    pid = /^PPid:\t(\d+)$/mu.exec(status)?.[1];
  }
  return undefined;
}
