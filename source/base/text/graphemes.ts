let made: Intl.Segmenter | undefined;

/**
 * Splits a text into the characters that a reader sees. The segmenter is created at the first use, because
 * that takes 15 ms, and few starts need it before the first frame.
 */
export const graphemes: Pick<Intl.Segmenter, 'segment'> = {
  segment(text) {
    made ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' });
    return made.segment(text);
  },
};
