/** The plugins of esbuild that change packages in the bundle, or leave out parts of them. */

import { readFileSync } from 'node:fs';
import { applyEdit, packageEdits } from './package-edits.mjs';

const editPlugin = (edit) => ({
  name: edit.name,
  setup(build) {
    build.onLoad({ filter: edit.filter }, ({ path: file }) => ({
      contents: applyEdit(edit, file, readFileSync(file, 'utf8')),
      loader: 'js',
    }));
  },
});

/**
 * Makes lmdb load the native module that `source/parts.ts` selects, instead of searching `node_modules`. Also
 * leaves out msgpackr's native module, which only speeds up values stored as msgpack. There are none here.
 */
const loadNativeModuleFromProgram = {
  name: 'load-native-module-from-program',
  setup(build) {
    build.onResolve({ filter: /^node-gyp-build-optional-packages$/ }, () => ({
      path: 'load-lmdb',
      namespace: 'native',
    }));
    build.onLoad({ filter: /.*/, namespace: 'native' }, () => ({
      contents: "export default () => require('native:lmdb');",
    }));
    build.onLoad({ filter: /[\\/]msgpackr[\\/]node-index\.js$/ }, () => ({
      contents: "export * from './index.js';",
    }));
  },
};

export const packagePlugins = [...packageEdits.map(editPlugin), loadNativeModuleFromProgram];
