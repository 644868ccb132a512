import { modules, presenceRelease, releases } from './releases.js';

const quote = (text: string): string => `'${text}'`;

/** A property name in the formatter's style: quoted only if it is not an identifier. */
const property = (name: string): string => (/^[a-z]\w*$/iu.test(name) ? name : quote(name));

/** Wraps words into lines of a comment. */
function wrapWords(words: readonly string[]): string {
  const lines = [''];
  for (const word of words) {
    const line = lines.at(-1) ?? '';
    const longer = line === '' ? word : `${line} ${word}`;
    if (longer.length <= 100) {
      lines[lines.length - 1] = longer;
    } else {
      lines.push(word);
    }
  }
  return lines.map((line) => ` *   ${line}`).join('\n');
}

function header(): string {
  return `/**
 * Facts about the messages that an API server stores. Made by scripts/generate-kube.ts; do not edit.
 *
 * They come from the published Go types of these modules:
${wrapWords(modules.map(({ path }) => path))}
 * in these releases:
${wrapWords(releases)}
 * One table is enough for all releases, because none of them gave a field number a new meaning. Release
 * ${presenceRelease} decides how empty values are printed.
 *
 * Each line is a message: its name, and its fields in the order of their numbers, separated by commas.
 * A field is \`[number]name type[flags]\`. Without a number, it has the number after that of the previous field.
 * Types: s string, i int32, l int64, b bool, y bytes, d double, otherwise a message. A message without a
 * package is in the same package. \`[\` before a type means a list, and \`{\` a map with string keys.
 * Flags: * a pointer, ? left out if empty (omitempty), ~ inline: its fields belong to the message itself.
 * \`Name=package\` means that the message has the same fields as in that package.
 */`;
}

/** Release `v0.16.15` of the modules belongs to Kubernetes 1.16. */
const kubernetesVersion = (release = ''): string => release.replace(/^v0\.(\d+)\..*$/u, '1.$1');

/** Returns the text of `source/kubernetes/codec/facts.ts`. */
export function factsModule(
  packages: ReadonlyMap<string, string>,
  groups: ReadonlyMap<string, string>,
): string {
  const groupLines = [...groups].toSorted().map(([group, name]) => `  ${property(group)}: ${quote(name)},`);
  const packageLines = [...packages].map(([name, text]) => `  ${property(name)}: \`\n${text}\n\`,`);
  const range = `${kubernetesVersion(releases[0])} to ${kubernetesVersion(releases.at(-1))}`;
  return `${header()}

/** The versions of Kubernetes that the table covers. */
export const kubernetesVersions = ${quote(range)};

/** The package of each API group, without its version. */
export const groupPackages: Readonly<Record<string, string>> = {
${groupLines.join('\n')}
};

/** The messages of each package. */
export const packageFacts: Readonly<Record<string, string>> = {
${packageLines.join('\n')}
};
`;
}
