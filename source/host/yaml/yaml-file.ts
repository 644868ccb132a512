import { textOfYaml } from '../../../node-core/shared/text-file.js';
import { oncePerRun } from '../../base/current-run.js';
import type { HostFiles } from '../host-files.js';
import type { YamlValue } from './yaml-value.js';

export interface YamlFile {
  readonly path: string;
  /** Without a byte-order mark, and with `\n` as its line ends. Empty when the file cannot be read. */
  readonly text: string;
  /** Null when the file cannot be read or parsed. */
  readonly document: YamlValue;
  /** The error of `HostFiles.read`. */
  readonly readError?: unknown;
  /** The syntax error, with its line. */
  readonly problem?: string;
  readonly problemLine?: number;
}

/** Reads and parses a file. The parser is loaded only if the file contains `word`. */
export async function loadYamlFile(host: HostFiles, path: string, word = ''): Promise<YamlFile> {
  const file = await host.read(path).then(
    (bytes): YamlFile => ({ path, text: textOfYaml(bytes), document: null }),
    (readError: unknown): YamlFile => ({ path, text: '', document: null, readError }),
  );
  return file.text === '' || !file.text.includes(word) ? file : parseOnce(file);
}

const getParsedFiles = oncePerRun(() => new Map<string, { text: string; parsed: Promise<YamlFile> }>());

/** The inspector reads the same manifests several times a minute. They are parsed again only if they have changed. */
function parseOnce(file: YamlFile): Promise<YamlFile> {
  const known = getParsedFiles().get(file.path);
  const parsed = known?.text === file.text ? known.parsed : parseFile(file);
  getParsedFiles().set(file.path, { text: file.text, parsed });
  return parsed;
}

async function parseFile(file: YamlFile): Promise<YamlFile> {
  const { parseYaml, YamlError } = await import('./read-yaml.js');
  try {
    return { ...file, document: parseYaml(file.text) };
  } catch (error) {
    return error instanceof YamlError
      ? { ...file, problem: error.message, problemLine: error.line }
      : Promise.reject(error);
  }
}
