// @ts-check

/** @type {typeof import('string-width') | undefined} */
let loaded;

/**
 * Calls the package `string-width`, and loads it at the first call: that takes 40 ms, and most commands print only
 * ASCII. The file is CommonJS because only `require` is both lazy and synchronous.
 * @param {string} text
 */
exports.stringWidth = (text) => {
  loaded ??= require('string-width');
  return loaded.default(text);
};
