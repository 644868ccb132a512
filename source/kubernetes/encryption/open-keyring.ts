import { readFile } from 'node:fs/promises';
import { parseConfiguration } from './configuration.js';
import { createKeyring } from './create-keyring.js';
import type { Keyring } from './keyring.js';

export async function openKeyring(path: string | undefined): Promise<Keyring> {
  return path === undefined
    ? createKeyring({ kind: 'none' })
    : createKeyring({ kind: 'given', path }, parseConfiguration(await readFile(path, 'utf8')));
}
