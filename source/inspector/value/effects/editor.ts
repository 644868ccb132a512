// Opens the user's editor for a value, in a private file that is always removed afterwards.

import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { readBoundedFile } from '../../../../node-core/shared/bounded-read.js';
import { exactUtf8OfFile, findMarkedEncoding, textOfFile } from '../../../../node-core/shared/text-file.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { byteSize } from '../../../base/text/quantities.js';
import { explainTemporaryFailure, makeTemporaryDirectory } from '../../../etcd/files/temporary-directory.js';
import type { Services } from '../../effects/services.js';
import type { Edited } from '../edit-state.js';

/** Largest text that is read back, in bytes. No etcd accepts such a value. */
const textMax = 64_000_000;

const lineFeed = 0x0a;

/** Editors add a line end to the last line. If it was not there before, it is not part of the value. */
const endsLine = (text: Uint8Array): boolean => text.length === 0 || text.at(-1) === lineFeed;

function withLineEnd(text: Uint8Array): Uint8Array {
  return endsLine(text) ? text : Buffer.concat([text, Buffer.of(lineFeed)]);
}

function restoreLineEnd(saved: Uint8Array, before: Uint8Array): Uint8Array {
  // Some editors on Windows add a byte order mark and their line ends.
  const isMarked = findMarkedEncoding(saved) !== undefined && findMarkedEncoding(before) === undefined;
  const edited = isMarked ? Buffer.from(textOfFile(exactUtf8OfFile(saved))) : saved;
  const isAdded = !endsLine(before) && edited.at(-1) === lineFeed;
  return isAdded ? edited.subarray(0, -1) : edited;
}

type Environment = Services['environment'];

/**
 * Chooses the editor as git does: $VISUAL, but not on a dumb terminal, then $EDITOR, then vi. It may have
 * arguments.
 */
function editorCommand(environment: Environment): string {
  const { VISUAL: visual, EDITOR: editor, TERM: terminal } = environment;
  if (visual !== undefined && visual.trim() !== '' && terminal !== 'dumb') {
    return visual;
  }
  return editor === undefined || editor.trim() === '' ? 'vi' : editor;
}

/** The user's runtime directory, which is in memory, if there is one. Secrets should not reach the disk. */
function baseDirectory(environment: Environment): string {
  const runtime = environment['XDG_RUNTIME_DIR'];
  return runtime?.startsWith('/') === true ? runtime : tmpdir();
}

/** Resolves with undefined if the editor succeeded, or else with the reason. */
function runEditor(file: string, { environment, signal }: Services): Promise<string | undefined> {
  const editor = editorCommand(environment);
  return new Promise((resolve) => {
    const child = spawn('/bin/sh', ['-c', `${editor} "$1"`, 'sh', file], { stdio: 'inherit', signal });
    child.on('error', (error) => resolve(`The editor could not be started (${error.message}).`));
    child.on('exit', (code, killedBy) => {
      if (code === 0) {
        resolve(undefined);
      } else if (code === 127) {
        resolve(`There is no editor ${editor}. Set EDITOR to one that exists.`);
      } else {
        resolve(`The editor ${editor} ended with ${killedBy ?? `exit code ${code}`}.`);
      }
    });
  });
}

async function makeDirectory(environment: Environment): Promise<string> {
  const name = 'etcdscope-edit-';
  // mkdtemp gives access to the owner only.
  return mkdtemp(join(baseDirectory(environment), name)).catch(() => makeTemporaryDirectory(name));
}

async function editFile(
  directory: string,
  text: Uint8Array,
  suffix: string,
  services: Services,
): Promise<Edited> {
  const file = join(directory, `value${suffix}`);
  await writeFile(file, withLineEnd(text), { mode: 0o600, flag: 'wx' }).catch((error: unknown) =>
    Promise.reject(dirname(directory) === tmpdir() ? explainTemporaryFailure(error, 'its copy') : error),
  );
  const lend = services.lendTerminal ?? ((use) => use());
  const failure = await lend(() => runEditor(file, services));
  if (failure !== undefined) {
    return { kind: 'failed', reason: failure };
  }
  const { size } = await stat(file);
  if (size > textMax) {
    return { kind: 'failed', reason: `The text has ${byteSize(size)}, more than etcd accepts.` };
  }
  const edited = restoreLineEnd(await readBoundedFile(file, textMax, services.signal), text);
  return Buffer.compare(edited, text) === 0 ? { kind: 'unchanged' } : { kind: 'text', text: edited };
}

/**
 * Opens the user's editor for a text, and gives it the terminal. The file is private, and is removed whatever
 * happens.
 * @param suffix the file's suffix, such as `.json`, which tells the editor its type.
 */
export async function editText(text: Uint8Array, suffix: string, services: Services): Promise<Edited> {
  const { environment, signal } = services;
  let directory: string | undefined;
  const removeNow = (): void => {
    if (directory !== undefined) {
      rmSync(directory, { recursive: true, force: true });
    }
  };
  signal.addEventListener('abort', removeNow, { once: true });
  try {
    directory = await makeDirectory(environment);
    return await editFile(directory, text, suffix, services);
  } catch (error) {
    return { kind: 'failed', reason: `The value could not be edited: ${explainError(error)}.` };
  } finally {
    signal.removeEventListener('abort', removeNow);
    if (directory !== undefined) {
      await rm(directory, { recursive: true, force: true });
    }
  }
}
