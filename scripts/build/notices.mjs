/** Lists all packages whose code is in the bundle, with their licences. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { programEdits } from './package-edits.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Code in lmdb's native module that does not belong to lmdb itself. */
const compiledIntoLmdb = [
  {
    name: 'LMDB',
    license: 'OLDAP-2.8',
    folder: 'lmdb/dependencies/lmdb/libraries/liblmdb',
    header: 'lmdb.h',
  },
  { name: 'LZ4', license: 'BSD-2-Clause', folder: 'lmdb/dependencies/lz4/lib', header: 'lz4.h' },
];

const isLicense = (file) => /^(licen[cs]e|notice|copying|copyright)\b/iu.test(file);

/**
 * Returns the folder of the package that a bundled file belongs to, or undefined for the program's own files.
 */
function packageOf(file) {
  return /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//u.exec(file)?.[1];
}

function licenseTexts(folder) {
  return readdirSync(folder)
    .filter(isLicense)
    .sort()
    .map((file) => readFileSync(path.join(folder, file), 'utf8').trim());
}

/** Some packages use the MIT licence, but do not include its text. */
const mitText = `Permission is hereby granted, free of charge, to any person obtaining a copy of this software and associated
documentation files (the "Software"), to deal in the Software without restriction, including without limitation the
rights to use, copy, modify, merge, publish, distribute, sublicense, and/or sell copies of the Software, and to permit
persons to whom the Software is furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all copies or substantial portions of the
Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR IMPLIED, INCLUDING BUT NOT LIMITED TO THE
WARRANTIES OF MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE AUTHORS OR
COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR
OTHERWISE, ARISING FROM, OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE SOFTWARE.`;

function textWithoutFile(name, license, author) {
  if (license !== 'MIT') {
    throw new Error(`${name} has no licence file: add the text of ${license} to scripts/build/notices.mjs`);
  }
  const holder = typeof author === 'string' ? author : author?.name;
  return `Copyright (c) ${holder ?? `the authors of ${name}`}\n\n${mitText}`;
}

function readPackage(folder) {
  const { name, version, license, licenses, author } = JSON.parse(
    readFileSync(path.join(folder, 'package.json'), 'utf8'),
  );
  const id = license ?? licenses?.map(({ type }) => type).join(' OR ');
  if (id === undefined) {
    throw new Error(`${name} names no licence in its package.json`);
  }
  const texts = licenseTexts(folder);
  const changes = programEdits
    .filter(({ file }) => file.startsWith(`${name}/`))
    .map(({ file, change }) => `Modified: ${file} ${change}.`);
  return {
    name,
    version,
    license: id,
    texts: [...changes, ...(texts.length > 0 ? texts : [textWithoutFile(name, id, author)])],
  };
}

/** Reads a C library, whose header defines the three numbers of its version in order. */
function readLibrary({ name, license, folder, header }) {
  const place = path.join(root, 'node_modules', folder);
  const numbers = readFileSync(path.join(place, header), 'utf8').match(
    /(?<=^#define \w+_VERSION_(?:MAJOR|MINOR|PATCH|RELEASE)\s+)\d+/gmu,
  );
  return { name, version: numbers.join('.'), license, texts: licenseTexts(place) };
}

/**
 * @param metafiles esbuild's metafiles of all parts of the program
 * @returns the npm `packages` in the bundle, and the code that is `compiled` into lmdb's native module. Each
 * has a `name`, a `version`, an SPDX `license` and the `texts` of its notice.
 */
export function listBundled(metafiles) {
  const files = metafiles.flatMap(({ outputs }) =>
    Object.values(outputs).flatMap(({ inputs }) =>
      Object.keys(inputs).filter((file) => inputs[file].bytesInOutput > 0),
    ),
  );
  const folders = [...new Set(files.map(packageOf))].filter((folder) => folder !== undefined).sort();
  // npm can install one version of a package in several folders.
  const packages = new Map(
    folders
      .map((folder) => readPackage(path.join(root, folder)))
      .map((each) => [`${each.name}@${each.version}`, each]),
  );
  const addonApi = readPackage(path.join(root, 'node_modules/node-addon-api'));
  return { packages: [...packages.values()], compiled: [...compiledIntoLmdb.map(readLibrary), addonApi] };
}

const formatNotice = ({ name, version, license, texts }, place) =>
  `${name} ${version}${place}\nLicence: ${license}\n\n${texts.join('\n\n')}`;

/** Returns the text of THIRD-PARTY-NOTICES for the result of `listBundled`. */
export function thirdPartyNotices({ packages, compiled }) {
  const sections = [
    'etcdscope contains the following software, each under its own licence.',
    ...packages.map((each) => formatNotice(each, '')),
    ...compiled.map((each) => formatNotice(each, ", in lmdb's native module")),
  ];
  return `${sections.join(`\n\n${'-'.repeat(80)}\n\n`)}\n`;
}
