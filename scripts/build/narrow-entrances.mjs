/**
 * Some entrances of triage are lists of re-exports. esbuild splits code by file, so whoever imports one name of such
 * a list would load the files of all its names. This plugin gives each importer a copy of the list with only the
 * lines that it uses. A dynamic import still loads the whole list.
 */

import { readFileSync } from 'node:fs';
import path from 'node:path';

const reExport = /^export (?:type )?\{([^}]*)\} from '[^']+';$/gmu;
const namedImport = /^import \{([^}]*)\} from '([^']+)';$/gmu;
const comment = /\/\*[\s\S]*?\*\/|\/\/.*/gu;

/** Returns the names between the braces of an import or an export, without the types. */
const listValues = (names) =>
  names
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '' && !name.startsWith('type '))
    .flatMap((name) => name.split(' as '));

/** Returns undefined if the entrance has code of its own, or the importer does not name what it takes. */
function narrow(entrance, importer, specifier) {
  const text = readFileSync(entrance, 'utf8').replaceAll(comment, '');
  const used = [...readFileSync(importer, 'utf8').matchAll(namedImport)]
    .filter(([, , from]) => from === specifier)
    .flatMap(([, names]) => listValues(names));
  if (used.length === 0 || text.replaceAll(reExport, '').trim() !== '') {
    return undefined;
  }
  return text.replaceAll(reExport, (line, names) =>
    listValues(names).some((name) => used.includes(name)) ? line : '',
  );
}

export const narrowEntrances = {
  name: 'narrow-entrances',
  setup(build) {
    build.onResolve({ filter: /\.\.\/triage\/[\w-]+\.js$/ }, ({ path: asked, importer, kind }) => {
      const entrance = path.resolve(path.dirname(importer), asked.replace(/\.js$/u, '.ts'));
      const contents = kind === 'import-statement' ? narrow(entrance, importer, asked) : undefined;
      const suffix = `?${path.relative(path.dirname(entrance), importer)}`;
      return contents === undefined ? undefined : { path: entrance, suffix, pluginData: contents };
    });
    build.onLoad({ filter: /[\\/]triage[\\/][\w-]+\.ts$/ }, ({ pluginData: contents }) =>
      contents === undefined ? undefined : { contents, loader: 'ts' },
    );
  },
};
