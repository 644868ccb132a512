export interface Box {
  /** The text in the upper border, and in the lower border. */
  readonly title: string;
  readonly footer: string;
  /** Without empty rows. */
  readonly rows: readonly string[];
}

/** Returns the pane or tile of this name. It is empty if the frame does not have it. */
export function readBox(frame: string, name: string): Box {
  const lines = frame.split('\n');
  const top = lines.findIndex((line) => line.includes(`╭ ${name} `));
  const first = lines[top];
  if (first === undefined) {
    return { title: '', footer: '', rows: [] };
  }
  const left = first.indexOf(`╭ ${name} `);
  const bottom = lines.findIndex((line, index) => index > top && line[left] === '╰');
  const [title = '', ...rows] = lines
    .slice(top, bottom + 1)
    .map((line) => line.slice(left + 1, first.indexOf('╮', left)).trimEnd());
  return { title, footer: rows.pop() ?? '', rows: rows.filter((row) => row !== '') };
}

export const readHeader = (frame: string): string => frame.slice(0, frame.indexOf('\n'));

export const hasDialog = (frame: string): boolean => frame.includes('a dialog is open');

/** True for the selected row if it is marked as gone. */
export const isGoneRow = (row: string): boolean => /^❯.*\b(deleted|gone)\b/u.test(row);

export interface TreeRow {
  readonly text: string;
  readonly path: string;
  readonly isOpen: boolean;
  /** The value of a key with its note, or the number of keys in a directory. */
  readonly detail: string;
}

export function readTree(frame: string): readonly TreeRow[] {
  const names: string[] = [];
  return readBox(frame, 'Keys').rows.map((text) => {
    const [, indent = '', sign, name = '', detail = ''] =
      /^.( *)([▾▸ ]) (\S+) *(.*?)[ •]*$/u.exec(text) ?? [];
    names.splice(indent.length / 2, Infinity, name);
    return { text, path: names.join(''), isOpen: sign === '▾', detail };
  });
}
