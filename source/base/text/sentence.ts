/** Removes the final period, so that the sentence can be embedded in another. */
export const dropPeriod = (sentence: string): string => sentence.replace(/\.$/u, '');

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
