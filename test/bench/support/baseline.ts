import { readFile } from 'node:fs/promises';
import type { RealHost } from '../../support/real-hosts/lab.js';

export const baselineCommand = 'etcdscope-baseline';

export function readBaseline(): Promise<Buffer> {
  const file = process.env['ETCDSCOPE_BASELINE'];
  if (file === undefined) {
    throw new Error('Set ETCDSCOPE_BASELINE to the one-file build of an earlier release.');
  }
  return readFile(file);
}

export const installBaseline = (host: RealHost, program: Buffer): Promise<string> =>
  host.run(`sudo install /dev/stdin /usr/local/bin/${baselineCommand}`, program);
