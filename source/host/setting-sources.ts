/** Finds the file and the line that set a flag. */

import { textOfHostFile, textOfYaml } from '../../node-core/shared/text-file.js';
import type { HostFiles } from './host-files.js';
import type { MemberSetup } from './launch.js';
import { findConfigFile } from './setting-place.js';

export interface Line {
  readonly path: string;
  /** From 1. */
  readonly number: number;
  readonly text: string;
}

export interface Sources {
  /** The file that etcd reads its settings from, in place of flags and variables. */
  readonly configFile: string | undefined;
  /** All files that decide how etcd starts. */
  readonly paths: readonly string[];
  /** Their lines, without comments. Later lines override earlier lines. */
  readonly lines: readonly Line[];
}

export async function readSources(host: HostFiles, setup: MemberSetup): Promise<Sources> {
  const { launch, settingsFile } = setup;
  const configFile = findConfigFile(setup);
  const paths = [...new Set([...(launch?.files ?? []), settingsFile, configFile])].filter(
    (path) => path !== undefined,
  );
  const lines = await Promise.all(
    paths.map((path) => readLines(host, path, path === configFile || isYamlName(path))),
  );
  return { configFile, paths, lines: lines.flat() };
}

const isYamlName = (path: string): boolean => /\.ya?ml$/u.test(path);

/** Reads the lines that are no comments. Empty when the file cannot be read. */
export async function readLines(
  host: HostFiles,
  path: string,
  isYaml = isYamlName(path),
): Promise<readonly Line[]> {
  const lines = (await host.read(path).then(isYaml ? textOfYaml : textOfHostFile, () => '')).split('\n');
  return lines.flatMap((text, index) => (/^\s*[#;]/u.test(text) ? [] : { path, number: index + 1, text }));
}

export const variableName = (flag: string): string => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;

/** `FILE:LINE` of the last line that has the text as a word, or the first file if no line has it. */
export function locateWord({ lines, paths }: Sources, word: string): string {
  return formatPlace(findLastLine(lines, word)) ?? paths[0] ?? "etcd's settings";
}

/** Names a setting as the operator wrote it: `--name in FILE:LINE`, `ETCD_NAME in …`, or a key of the configuration file. */
export function describeSetting(sources: Sources, flag: string): string {
  const { configFile, lines, paths } = sources;
  if (configFile !== undefined) {
    const line = findKey(
      lines.filter(({ path }) => path === configFile),
      flag,
    );
    return `${flag} in ${formatPlace(line) ?? configFile}`;
  }
  if (paths.length === 0) {
    return `--${flag}`;
  }
  const spelling = [`--${flag}`, `-${flag}`, variableName(flag)].find((word) => findLastLine(lines, word));
  return spelling === undefined
    ? `--${flag} (not set in ${paths[0]})`
    : `${spelling} in ${locateWord(sources, spelling)}`;
}

/** Returns the last file that has the flag or its variable. */
export const findSettingFile = ({ lines }: Sources, flag: string): string | undefined =>
  (findLastLine(lines, `--${flag}`) ?? findLastLine(lines, variableName(flag)))?.path;

/** Finds a comment behind an assignment of an environment file, which systemd has made the end of this value. */
export function findKeptComment({ lines }: Sources, value: string): string | undefined {
  const comment = /#.*/u.exec(value)?.[0];
  const hasComment = ({ text }: Line) =>
    /^\s*\w+\s*=.*[\s"']#/u.test(text) && text.trimEnd().endsWith(comment ?? '');
  return comment !== undefined && lines.some(hasComment) ? comment : undefined;
}

function findLastLine(lines: readonly Line[], word: string): Line | undefined {
  const pattern = new RegExp(`(?<![\\w-])${RegExp.escape(word)}(?![\\w-])`, 'u');
  return lines.findLast(({ text }) => pattern.test(text));
}

const hasKey = (key: string) => (line: Line) => line.text.replaceAll(/["'\s]/gu, '').startsWith(`${key}:`);

/** `FILE:LINE` of a key of the configuration file, or only the file if the key does not begin a line. */
export function locateKey({ lines, configFile = '' }: Sources, key: string, section?: string): string {
  const own = lines.filter(({ path }) => path === configFile);
  const candidates =
    section === undefined
      ? own.filter(({ text }) => /^\S/u.test(text))
      : own.slice(own.findIndex(hasKey(section)) + 1);
  return formatPlace(candidates.find(hasKey(key))) ?? configFile;
}

/** Both sections for TLS have the same keys. */
function findKey(lines: readonly Line[], flag: string): Line | undefined {
  const section = `${flag.startsWith('peer-') ? 'peer' : 'client'}-transport-security`;
  const start = Math.max(0, lines.findIndex(hasKey(section)));
  return lines.slice(start).find(hasKey(flag.replace(/^peer-/u, ''))) ?? lines.find(hasKey(flag));
}

const formatPlace = (line: Line | undefined): string | undefined => line && `${line.path}:${line.number}`;
