import { open, stat } from 'node:fs/promises';
import path from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { textOfUserFile } from '../../../node-core/shared/text-file.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';
import { defaultSettings, type Settings } from '../ui/settings.js';
import { type LoadedSettings, parseSettings } from './settings-text.js';

/**
 * Returns `$XDG_CONFIG_HOME/etcdscope/config.json`. A relative XDG_CONFIG_HOME is ignored, as its
 * specification says.
 */
export function settingsPath(
  environment: Readonly<Record<string, string | undefined>>,
  home: string,
): string {
  const configured = environment['XDG_CONFIG_HOME'] ?? '';
  const folder = path.isAbsolute(configured) ? configured : path.join(home, '.config');
  return path.join(folder, 'etcdscope', 'config.json');
}

/** The most that is read. No settings file is longer. */
const bytesMax = 65_536;

const codeOf = (error: unknown): string => errorCode(error) ?? errorMessage(error);

const missing = ['ENOENT', 'ENOTDIR'];

async function readText(file: string): Promise<string> {
  const found = await stat(file);
  if (!found.isFile()) {
    throw Object.assign(new ExpectedError('no file'), { code: 'not a regular file' });
  }
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(bytesMax), 0, bytesMax, 0);
    return textOfUserFile(buffer.subarray(0, bytesRead));
  } finally {
    await handle.close();
  }
}

/**
 * Reads the settings. It never fails: `problems` says what could not be read, and a missing file is not a
 * problem.
 */
export async function loadSettings(file: string): Promise<LoadedSettings> {
  try {
    return parseSettings(await readText(file), file);
  } catch (error) {
    if (missing.includes(codeOf(error))) {
      return { settings: defaultSettings, problems: [] };
    }
    const problem = `${file} cannot be read (${codeOf(error)}); the defaults are used.`;
    return { settings: defaultSettings, problems: [problem] };
  }
}

/** Returns the fields of the file as it is now, including the fields that `loadSettings` would reject. */
async function readFields(file: string): Promise<{ readonly ignoredFindings?: unknown }> {
  const text = await readText(file).catch((error) =>
    missing.includes(codeOf(error)) ? '' : Promise.reject(error),
  );
  try {
    return { ...JSON.parse(text.trim() || '{}') };
  } catch {
    throw Object.assign(new ExpectedError('no JSON'), { code: 'it is not valid JSON: correct it first' });
  }
}

/**
 * Writes the whole file or nothing, and keeps the fields that only an editor can change. Rejects with an error whose
 * message is one sentence for the operator.
 */
export async function saveSettings(file: string, settings: Settings): Promise<void> {
  try {
    const stored = await readFields(file);
    const text = `${JSON.stringify({ ...stored, ...settings, ignoredFindings: stored.ignoredFindings }, undefined, 2)}\n`;
    await makeDirectory(path.dirname(file));
    await writeFileAtomically(file, 'replace', (handle) => handle.writeFile(text));
  } catch (error) {
    throw new ExpectedError(`The settings cannot be written to ${file} (${codeOf(error)}).`, {
      cause: error,
    });
  }
}
