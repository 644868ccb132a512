import { describeJsonError } from '../../base/files/json-error.js';
import {
  defaultSettings,
  findFirstPane,
  firstPanes,
  type Settings,
  skinNames,
  splitRange,
} from '../ui/settings.js';

/** The settings that could be read, and a sentence for each part that could not. */
export interface LoadedSettings {
  readonly settings: Settings;
  readonly problems: readonly string[];
}

type FieldReader = (value: unknown) => Partial<Settings> | string;

const listChoices = (names: readonly string[]): string =>
  `one of ${names.map((name) => `"${name}"`).join(', ')}`;

/** The reader of each field. It returns the setting, or a text that says which values the field takes. */
const fields: { readonly [Name in keyof Required<Settings>]: FieldReader } = {
  skin: (value) => {
    const skin = skinNames.find((name) => name === value);
    return skin === undefined ? listChoices(skinNames) : { skin };
  },
  mouse: (value) => (typeof value === 'boolean' ? { mouse: value } : 'true or false'),
  ascii: (value) => (typeof value === 'boolean' ? { ascii: value } : 'true or false'),
  split: (value) =>
    typeof value === 'number' && value >= splitRange.min && value <= splitRange.max
      ? { split: Math.round(value) }
      : `a number from ${splitRange.min} to ${splitRange.max}, the percentage of the width for Keys`,
  firstPane: (value) => {
    const firstPane = findFirstPane(value);
    return firstPane === undefined ? listChoices(firstPanes) : { firstPane };
  },
  ignoredFindings: (value) =>
    Array.isArray(value) && value.every((name) => typeof name === 'string')
      ? { ignoredFindings: value }
      : 'a list of finding codes, such as ["even-member-count"]',
};

const isField = (name: string): name is keyof Settings => Object.hasOwn(fields, name);

const allFields = Object.keys(fields).join(', ');

function parseField(file: string, name: string, value: unknown): Partial<Settings> | string {
  if (!isField(name)) {
    return `${file} has an unknown field "${name}". The known fields are ${allFields}.`;
  }
  const read = fields[name](value);
  return typeof read === 'string'
    ? `${file} has a field "${name}" that must be ${read}; the default is used.`
    : read;
}

/** Parses a settings file, which is a JSON object. Messages call the file `file`. */
export function parseSettings(text: string, file: string): LoadedSettings {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    return {
      settings: defaultSettings,
      problems: [`${file}: ${describeJsonError(error)}; the defaults are used.`],
    };
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) {
    return { settings: defaultSettings, problems: [`${file} is not a JSON object; the defaults are used.`] };
  }
  let settings = defaultSettings;
  const problems: string[] = [];
  for (const [name, value] of Object.entries(parsed)) {
    const read = parseField(file, name, value);
    if (typeof read === 'string') {
      problems.push(read);
    } else {
      settings = { ...settings, ...read };
    }
  }
  return { settings, problems };
}
