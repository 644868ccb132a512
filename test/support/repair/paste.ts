/** Pastes the lines that triage has printed into a file, place by place, as an operator does. */
export function pasteAdvice(printed: string, text: string): string {
  const lines = text.split('\n');
  for (const [, number, block = ''] of printed.matchAll(
    /Below line (\d+) .*\n((?: *(?:(?:- )?\w+:|- --).*\n)+)/gu,
  )) {
    lines.splice(Number(number), 0, block.trimEnd());
  }
  return lines.join('\n');
}
