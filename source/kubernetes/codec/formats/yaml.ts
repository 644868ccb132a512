/** Only this many characters are examined. */
const examinedMax = 16_384;

const member = /^(?:[\p{L}\p{N}_$][\p{L}\p{N}_./$-]*|"[^"]*"|'[^']*'):(?: |$)/u;
const item = /^-(?: |$)/u;
const neutral = /^(?:\s|#|$|---(?: |$)|\.\.\.$|%YAML )/u;

/**
 * True for a text in YAML's block style: each line that is not indented is a member or an item. Almost any text is
 * valid YAML, so a parser cannot decide this. One line such as `Error: timeout` is text.
 */
export function isYamlText(text: string): boolean {
  const lines = text.slice(0, examinedMax).split(/\r?\n/u, 400);
  const whole = text.length > examinedMax ? lines.slice(0, -1) : lines;
  const isEntry = (line: string): boolean => member.test(line) || item.test(line);
  const top = whole.filter((line) => !neutral.test(line));
  return (
    top.length > 0 &&
    top.every(isEntry) &&
    whole.filter((line) => isEntry(line.trim()) || line === '---').length > 1
  );
}
