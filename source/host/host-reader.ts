import { lstat } from 'node:fs/promises';
import { basename, dirname, posix } from 'node:path';
import { errorCode } from '../../node-core/shared/disk-error.js';
import { noteFailedRead } from './failed-reads.js';
import type { HostFiles } from './host-files.js';
import { loadYamlFile } from './yaml/yaml-file.js';
import type { YamlValue } from './yaml/yaml-value.js';

/** A file that was read, or the reason why not. */
export type FileText =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'missing' }
  | { readonly kind: 'forbidden' }
  | { readonly kind: 'unreadable'; readonly problem: string };

export type FileYaml =
  Exclude<FileText, { kind: 'text' }> | { readonly kind: 'yaml'; readonly value: YamlValue };

const forbiddenCodes: ReadonlySet<string> = new Set(['EACCES', 'EPERM']);
const missingCodes: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR']);

/** Reads this host's files, and remembers those that this user may not read. */
export class HostReader {
  readonly files: HostFiles;
  readonly forbidden = new Set<string>();

  constructor(files: HostFiles) {
    this.files = files;
  }

  async readText(path: string): Promise<FileText> {
    try {
      return { kind: 'text', text: (await this.files.read(path)).toString() };
    } catch (error) {
      return this.#explain(path, error);
    }
  }

  async readOrEmpty(path: string): Promise<string> {
    const file = await this.readText(path);
    return file.kind === 'text' ? file.text : '';
  }

  async readYaml(path: string): Promise<FileYaml> {
    const { document, readError, problem } = await loadYamlFile(this.files, path);
    if (readError !== undefined) {
      return this.#explain(path, readError);
    }
    return problem === undefined
      ? { kind: 'yaml', value: document }
      : { kind: 'unreadable', problem: `it is not valid YAML, ${problem}` };
  }

  /** The names in a directory; none when it is missing or closed to this user. */
  async list(directory: string): Promise<readonly string[]> {
    try {
      return await this.files.list(directory);
    } catch (error) {
      this.#explain(directory, error);
      return [];
    }
  }

  /** The paths of all files below a directory, as Go's `filepath.Walk` visits them: sorted, and not through links. */
  async walk(directory: string): Promise<readonly string[]> {
    const paths = (await this.list(directory)).map(async (name) => {
      const path = posix.join(directory, name);
      const reading = lstat(`${await this.files.actualPath(directory)}/${name}`);
      const stats = await noteFailedRead(path, reading).catch(() => undefined);
      return stats?.isDirectory() ? this.walk(path) : [path];
    });
    return (await Promise.all(paths)).flat();
  }

  /** True only when the path is certainly not there. */
  async isMissing(path: string): Promise<boolean> {
    if (path === '/' || (await this.files.exists(path))) {
      return false;
    }
    const directory = dirname(path);
    try {
      return !(await this.files.list(directory)).includes(basename(path));
    } catch (error) {
      return this.#explain(directory, error).kind === 'missing';
    }
  }

  #explain(path: string, error: unknown): Exclude<FileText, { kind: 'text' }> {
    const code = errorCode(error);
    if (code === undefined) {
      throw error;
    }
    if (missingCodes.has(code)) {
      return { kind: 'missing' };
    }
    if (forbiddenCodes.has(code)) {
      this.forbidden.add(path);
      return { kind: 'forbidden' };
    }
    return { kind: 'unreadable', problem: error instanceof Error ? error.message : code };
  }
}
