/** Makes a sentence fit into a longer one. */
export const dropPeriod = (sentence: string): string => sentence.replace(/\.$/u, '');
