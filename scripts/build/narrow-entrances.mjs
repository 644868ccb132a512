/**
 * Some entrances of triage are lists of re-exports. esbuild splits code by file, so whoever imports one name of such
 * a list would load the files of all its names. This plugin gives each importer a copy of the list with only the
 * lines that it uses. The copy is named `ENTRANCE?KIND=IMPORTER`, where KIND tells static from dynamic imports.
 */

import { readFileSync } from 'node:fs';
import path from 'node:path';

const reExport = /^export (?:type )?\{([^}]*)\} from '[^']+';$/gmu;
const comment = /\/\*[\s\S]*?\*\/|\/\/.*/gu;

/** The ways to take names from a module, by esbuild's kind of import. */
const importForms = {
  'import-statement': [/^import \{(?<names>[^}]*)\} from '(?<from>[^']+)';$/gmu],
  'dynamic-import': [
    /const \{(?<names>[^}]*)\} = await import\(\s*'(?<from>[^']+)'\s*\);/gu,
    /\(await import\('(?<from>[^']+)'\)\)\.(?<names>\w+)/gu,
  ],
};

/** Returns the words between the braces of an import or an export, without the types. */
const listValues = (names) => names.replaceAll(/\btype \w+/gu, '').match(/\w+/gu) ?? [];

function listImportedNames(importer, specifier, kind) {
  const text = readFileSync(importer, 'utf8');
  const imports = importForms[kind]
    .flatMap((form) => [...text.matchAll(form)])
    .filter(({ groups }) => groups.from === specifier);
  // esbuild checks the names of a static import. A name that a dynamic import misses would fail only when it runs.
  const dynamic = [...text.matchAll(/import\(\s*'([^']+)'/gu)].filter(([, from]) => from === specifier);
  if (kind === 'dynamic-import' && dynamic.length !== imports.length) {
    throw new Error(
      `${importer} must name what it takes from ${specifier}: const { name } = await import(…)`,
    );
  }
  return imports.flatMap(({ groups }) => listValues(groups.names));
}

export const narrowEntrances = {
  name: 'narrow-entrances',
  setup(build) {
    build.onResolve({ filter: /\.\.\/triage\/[\w-]+\.js$/ }, ({ path: specifier, importer, kind }) => {
      const entrance = path.resolve(path.dirname(importer), specifier.replace(/\.js$/u, '.ts'));
      const text = readFileSync(entrance, 'utf8').replaceAll(comment, '');
      if (text.replaceAll(reExport, '').trim() !== '') {
        return undefined;
      }
      const used = listImportedNames(importer, specifier, kind);
      const contents = text.replaceAll(reExport, (line, names) =>
        listValues(names).some((name) => used.includes(name)) ? line : '',
      );
      const name = path.relative(build.initialOptions.absWorkingDir, importer).replaceAll(path.sep, '/');
      return { path: entrance, suffix: `?${kind}=${name}`, pluginData: contents };
    });
    build.onLoad({ filter: /[\\/]triage[\\/][\w-]+\.ts$/ }, ({ pluginData: contents }) =>
      contents === undefined ? undefined : { contents, loader: 'ts' },
    );
  },
};
