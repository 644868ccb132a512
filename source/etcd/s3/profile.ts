import { join } from 'node:path';
import { userHome } from '../../base/files/user-home.js';
import { safeText } from '../../base/text/safe-text.js';
import type { BucketOptions } from './bucket.js';
import { S3Error } from './s3-error.js';
import { readSettingsFile } from './settings-file.js';

/** Values by lower-case name. An indented name includes its parent's name: `s3.addressing_style`. */
type Section = ReadonlyMap<string, string>;

export interface Profile {
  readonly name: string;
  /** True if a variable chose it. */
  readonly isChosen: boolean;
  readonly values: Section;
}

/** @throws S3Error if a file cannot be read, or the chosen profile is in neither */
export async function readProfile({ environment, signal }: BucketOptions): Promise<Profile> {
  const home = environment['HOME'] || userHome();
  const read = async (variable: string, name: string): Promise<ReadonlyMap<string, Section>> => {
    const path = environment[variable]?.replace(/^~(?=\/)/u, () => home) || join(home, '.aws', name);
    const text = await readSettingsFile(path, `AWS's ${name} file`, signal).catch((error: unknown) => {
      if (error instanceof S3Error && (error.code === 'ENOENT' || error.code === 'ENOTDIR')) {
        return '';
      }
      throw error;
    });
    return parseSections(text);
  };
  const config = await read('AWS_CONFIG_FILE', 'config');
  const credentials = await read('AWS_SHARED_CREDENTIALS_FILE', 'credentials');
  const chosen = environment['AWS_PROFILE'] || environment['AWS_DEFAULT_PROFILE'] || undefined;
  const name = chosen ?? 'default';
  const sections = [
    name === 'default' ? config.get(name) : undefined,
    config.get(`profile ${name}`),
    credentials.get(name) ?? credentials.get(`profile ${name}`),
  ].filter((section) => section !== undefined);
  if (sections.length === 0 && name !== 'default') {
    throw new S3Error(
      `the profile ${safeText(name)} of AWS_PROFILE is neither in AWS's config file nor in its credentials file: check the name, and whether sudo changed HOME.`,
    );
  }
  const values = new Map(sections.flatMap((section) => [...section]));
  const services = config.get(`services ${values.get('services')}`) ?? [];
  return { name: safeText(name), isChosen: chosen !== undefined, values: new Map([...values, ...services]) };
}

/** Parses the INI dialect of AWS's SDKs. Lines that mean nothing in it are skipped. */
export function parseSections(text: string): ReadonlyMap<string, Section> {
  const sections = new Map<string, Map<string, string>>();
  let section = new Map<string, string>();
  let parent: { readonly name: string; readonly indent: number } | undefined;
  for (const line of text.split(/\r\n?|\n/u)) {
    const content = line.replace(/(?:^|\s)[#;].*$/u, '').trim();
    const separator = content.search(/[=:]/u);
    if (content.startsWith('[') && content.includes(']')) {
      const name = content.slice(1, content.indexOf(']')).trim().split(/\s+/u).map(unquote).join(' ');
      section = sections.get(name) ?? new Map();
      sections.set(name, section);
      parent = undefined;
    } else if (separator > 0) {
      const name = content.slice(0, separator).trim().toLowerCase();
      const value = unquote(content.slice(separator + 1).trim());
      const indent = line.search(/\S/u);
      if (parent !== undefined && indent > parent.indent) {
        section.set(`${parent.name}.${name}`, value);
      } else if (value === '') {
        parent = { name, indent };
      } else {
        parent = undefined;
        section.set(name, value);
      }
    }
  }
  return sections;
}

const unquote = (text: string): string => text.replace(/^(["'])(.*)\1$/u, '$2');
