/** The flags with which Node runs a TypeScript file of this project. */
export const sourceFlags: readonly string[] = [
  '--import',
  new URL('../../../scripts/load-source.mjs', import.meta.url).href,
];
