/** Gives lmdb the native module that `source/startup/parts.ts` selects. A built program has no `node_modules` to search. */
export default () => require('native:lmdb');
