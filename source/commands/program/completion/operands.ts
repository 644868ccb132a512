const isFixed = (word: string): boolean => /^[a-z]/u.test(word);

/**
 * Returns the operands that can follow the `given` operands. `operands` is the text of the help: `KEY
 * [RANGE_END]`, `[MEMBER...]` or `save FILE | status FILE`. Words in lower case stand for themselves, others
 * for a kind of value.
 */
export function nextOperands(operands: string, given: readonly string[]): readonly string[] {
  const forms = operands.replace(/^\[(.* \| .*)\]$/su, '$1').split(' | ');
  const next = forms.flatMap((form) => {
    const words = form.split(' ').map((word) => word.replace(/[[\].]/gu, ''));
    const fits = given.every((word, index) => !isFixed(words[index] ?? '') || words[index] === word);
    const last = form.endsWith('...') || form.endsWith('...]') ? words.at(-1) : undefined;
    return fits ? [words[given.length] ?? last ?? ''] : [];
  });
  return [...new Set(next)].filter((word) => word !== '');
}
