/** Finds out whether the terminal's background is light: OSC 11 in xterm's ctlseqs, "Operating System Commands". */

export const backgroundQuery = '\x1b]11;?\x07';

const response = /\x1b\]11;([\w:/#]{0,32})(?:\x07|\x1b\\)/g;

/** The beginning of a response, whose rest may come with the next chunk. */
const beginning = /\x1b\](?:1(?:1(?:;[\w:/#]{0,32}\x1b?)?)?)?$/;

/** Each channel has one to four hex digits. The weights are the luma of ITU-R BT.601. */
function isLightColour(colour: string): boolean {
  const [red = 0, green = 0, blue = 0] = colour
    .replace(/^rgba?:/u, '')
    .split('/')
    .map((digits) => Number.parseInt(digits, 16) / (16 ** digits.length - 1));
  return 0.299 * red + 0.587 * green + 0.114 * blue > 0.5;
}

/** Removes the response from the input. `chunk` begins with the `rest` of the previous chunk. */
export function siftBackground(chunk: string): { text: string; rest: string; isLight: boolean } {
  const isLight = [...chunk.matchAll(response)].some(([, colour = '']) => isLightColour(colour));
  const text = chunk.replaceAll(response, '');
  const rest = beginning.exec(text)?.[0] ?? '';
  return { text: text.slice(0, text.length - rest.length), rest, isLight };
}
