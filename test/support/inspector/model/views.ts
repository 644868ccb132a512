import { isDeepStrictEqual } from 'node:util';
import { text } from '../../etcd/connect.js';
import { isGoneRow, readBox, readHeader, readTree } from './frame.js';
import { covers, type FreshRead } from './store.js';
import { doubtNotice, isInQueue, queuePattern, shortenKey } from './watch-log.js';

/** Returns how the frame differs from a fresh read, or undefined. */
type FindFault = (frame: string, read: FreshRead) => string | undefined;

export interface View {
  readonly name: string;
  readonly inputs: readonly string[];
  /** The boxes that must be marked, or hidden, while no member responds. */
  readonly boxes: readonly string[];
  readonly findFault: FindFault;
}

const compare = (what: string, shown: unknown, expected: unknown): string | undefined =>
  isDeepStrictEqual(shown, expected)
    ? undefined
    : `${what}: the screen has ${JSON.stringify(shown)}, and etcd has ${JSON.stringify(expected)}`;

/** After a compaction, the oldest revision comes first. */
const revisionPattern = / rev (?:\d+…)?(\d+)/u;

const readNumber = (pattern: RegExp, line: string): number => Number(pattern.exec(line)?.[1]);

const listBelow = ({ entries }: FreshRead, path: string) => entries.filter(({ key }) => covers(path, key));

const findHeaderFault: FindFault = (frame, { revision }) => {
  // A long verdict leaves no room for the revision.
  const shown = readNumber(revisionPattern, readHeader(frame));
  return Number.isNaN(shown) ? undefined : compare('the revision in the header', shown, revision);
};

const findTreeFault: FindFault = (frame, read) => {
  const rows = readTree(frame);
  const faults = rows.map(({ text: row, path, detail }) => {
    const below = listBelow(read, path);
    if (below.length === 0) {
      const holdsCursor = rows.some((each) => isGoneRow(each.text) && covers(path, each.path));
      return holdsCursor ? undefined : `Keys lists ${path}, which etcd does not have`;
    }
    if (isGoneRow(row)) {
      return `Keys marks ${path} as gone, but etcd has it`;
    }
    return path.endsWith('/')
      ? compare(path, /\d+/u.exec(detail)?.[0], `${below.length}`)
      : compare(path, detail.split(/ {2,}/u)[0], below[0] && text(below[0].value));
  });
  const missing = read.entries.find(
    ({ key }) => !rows.some(({ path, isOpen }) => !isOpen && covers(path, key)),
  );
  return (
    faults.find((fault) => fault !== undefined) ??
    (missing && `Keys lacks ${missing.key}`) ??
    compare('all keys', readNumber(/(\d+) keys/u, readBox(frame, 'Keys').footer), read.entries.length)
  );
};

function findPreviewFault(frame: string, read: FreshRead, path: string): string | undefined {
  const below = listBelow(read, path);
  const describe = (name: string): string => {
    const inside = listBelow(read, path + name);
    return name.endsWith('/') ? `${inside.length}` : text(inside[0]?.value ?? new Uint8Array());
  };
  const rows = readBox(frame, 'Directory').rows;
  const shown = rows.flatMap(
    (row) => /^ (\S+) +(value-\d+\.|\d+(?= key))/u.exec(row)?.slice(1).join(' ') ?? [],
  );
  const names = [...new Set(below.map(({ key }) => key.slice(path.length).replace(/\/.*/u, '/')))];
  const count = rows.at(-1)?.includes('more …') ? rows.length - 1 : undefined;
  return compare(
    `the preview of ${path}`,
    shown,
    names.slice(0, count).map((name) => `${name} ${describe(name)}`),
  );
}

const findValueFault: FindFault = (frame, read) => {
  const { path, text: row = '' } = readTree(frame).find((each) => each.text.startsWith('❯')) ?? {};
  if (path === undefined || path.endsWith('/')) {
    return path === undefined || isGoneRow(row) ? undefined : findPreviewFault(frame, read, path);
  }
  const [entry] = listBelow(read, path);
  const shown = /value-\d+\./u.exec(readBox(frame, 'Value').rows.join('\n'))?.[0];
  return compare(`the value of ${path}`, shown, entry && text(entry.value));
};

/** After a doubt, the watch resumes at the revision that it had seen. After a break or a hole, it skips revisions. */
const readGapEnd = (gap: string): number =>
  readNumber(doubtNotice.test(gap) ? /(?:was|from revision) (\d+)/u : /(?:to|now) (\d+)/u, gap);

/** Judges the rows above the newest gap. */
const findChangesFault: FindFault = (frame, { changes, entries }) => {
  const listed = readBox(frame, 'Changes').rows;
  const changeRows = listed.filter((row) => !/^❯?\s*\S+ [▲•] /u.test(row) && !queuePattern.test(row));
  if (changeRows.length === 0 && listed.some((row) => row[0] === '❯')) {
    // The cursor is on the page with the events that had no room.
    return undefined;
  }
  // The selected change stays in the last row, however old it is.
  const rows = changeRows.filter((row, at, all) => at === 0 || at < all.length - 1 || row[0] !== '❯');
  const gap = rows.find((row) => row.includes('┄┄'));
  // In the directory of a queue, only the present values are sure to keep their rows.
  const keepsRow = ({ name, value }: { name: string; value: string | undefined }) =>
    !isInQueue(listed, name) || entries.some((entry) => entry.key === name && text(entry.value) === value);
  const shown = rows
    .slice(0, gap === undefined ? undefined : rows.indexOf(gap))
    .map((row) => {
      const [, sign, name = row] = /([+~−]) (?:[a-z]+ +)?(\S+)/u.exec(row) ?? [];
      return { name, isDeleted: sign === '−', value: row.match(/value-\d+\./gu)?.at(-1) };
    })
    .filter(keepsRow);
  const gapEnd = gap === undefined ? 0 : readGapEnd(gap);
  const expected = changes
    .filter(({ revision }) => revision > gapEnd)
    .map(({ key, value }) => ({
      name: shortenKey(key),
      isDeleted: value === undefined,
      value: value && /value-\d+\./u.exec(text(value))?.[0],
    }))
    .filter(keepsRow);
  // Leases and the operator also delete keys below /app/, so only a fresh read can judge these deletions.
  const list = (some: typeof shown) =>
    some.flatMap(({ name, isDeleted, value = 'put' }) =>
      isDeleted && name.startsWith('/app/') ? [] : `${name} ${isDeleted ? 'deleted' : value}`,
    );
  const outdated = shown
    .filter((row) => row === shown.find(({ name }) => name === row.name))
    .find(({ name, isDeleted }) => isDeleted === entries.some(({ key }) => shortenKey(key) === name));
  const count = gap === undefined && rows.length > 0 ? list(shown).length : undefined;
  return (
    compare('the Changes tile', list(shown), list(expected).toReversed().slice(0, count)) ??
    (outdated && `the Changes tile lacks the last change of ${outdated.name}`)
  );
};

const findOverviewFault: FindFault = (frame, read) => {
  const compareReady = (label: string, kind: string) => {
    const all = listBelow(read, `/registry/${kind}/`);
    const { title, rows } = readBox(frame, 'Pods');
    const row = label === 'pods' ? title : rows.find((each) => each.includes(` ${label} `));
    // Failing objects can take the room of the totals.
    if (row === undefined && all.some(({ isReady }) => !isReady)) {
      return undefined;
    }
    const [, part, total, word] = /(\d+) of (\d+) (\w+)/u.exec(row ?? '') ?? [];
    const ready = word === 'unhealthy' ? Number(total) - Number(part) : Number(part);
    const expected = `${all.filter(({ isReady }) => isReady).length} of ${all.length}`;
    return compare(`ready ${label}`, `${ready} of ${total}`, expected);
  };
  return (
    compare(
      'the Keys tile',
      readNumber(/(\d+) in all/u, readBox(frame, 'Keys').title),
      read.entries.length,
    ) ??
    compare(
      'the Members tile',
      readNumber(revisionPattern, readBox(frame, 'Members').rows.join()),
      read.revision,
    ) ??
    (/ (\d) of \1 responding/u.test(readBox(frame, 'Members').title)
      ? undefined
      : 'a member is shown as down') ??
    findHeaderFault(frame, read) ??
    compareReady('pods', 'pods') ??
    compareReady('workloads', 'deployments') ??
    findChangesFault(frame, read)
  );
};

/** @param pattern finds the name and the readiness in a row */
const compareObjects =
  (box: string, kind: string, pattern: RegExp): FindFault =>
  (frame, read) => {
    const shown = readBox(frame, box)
      .rows.filter((row) => !isGoneRow(row))
      .flatMap((row) => pattern.exec(row)?.slice(1).join(' ') ?? []);
    const expected = listBelow(read, `/registry/${kind}/`).map(
      ({ key, isReady }) => `${key.split('/').at(-1)} ${Number(isReady)}/1`,
    );
    return compare(`${kind} in ${box}`, shown.toSorted(), expected);
  };

/** Every member runs when a view is judged. */
const findMembersFault: FindFault = (frame) => {
  const { title, rows } = readBox(frame, 'Members');
  const roles = rows.flatMap((row) => /^.\S \S+ +(leader|follower) /u.exec(row)?.[1] ?? []);
  return (
    compare('responding members', /(\d) of (\d) member/u.exec(title)?.slice(1).map(Number), [
      roles.length,
      roles.length,
    ]) ?? compare('leaders', roles.filter((role) => role === 'leader').length, 1)
  );
};

const findTriageFault: FindFault = (frame) => {
  const rows = readBox(frame, 'Triage').rows.filter((row) => !row.includes('no longer listed'));
  return rows.length === 0
    ? 'Triage is empty'
    : rows.find((row) => /^.[✖▲] .*(no member responds|quorum is lost)/u.test(row));
};

const findActionsFault: FindFault = (frame) => {
  const { title, rows } = readBox(frame, 'Actions');
  const facts = rows.join('\n');
  return (
    /m\d +unknown: no status/u.exec(facts)?.[0] ??
    compare('no alarm in Actions', facts.includes('no alarm is raised'), true) ??
    /m\d do(es)? not respond$/mu.exec(facts)?.[0] ??
    (title.includes('changes allowed') === readHeader(frame).includes(' RW ')
      ? undefined
      : 'Actions and the header disagree about the permission')
  );
};

export const keysView: View = {
  name: 'Keys',
  inputs: ['1'],
  boxes: ['Keys'],
  findFault: (frame, read) => findTreeFault(frame, read) ?? findValueFault(frame, read),
};

export const views: readonly View[] = [
  keysView,
  { name: 'Overview', inputs: ['0'], boxes: ['Keys', 'Pods', 'Changes'], findFault: findOverviewFault },
  { name: 'Members', inputs: ['4'], boxes: [], findFault: findMembersFault },
  { name: 'Triage', inputs: ['5'], boxes: [], findFault: findTriageFault },
  { name: 'Actions', inputs: ['6'], boxes: [], findFault: findActionsFault },
  {
    name: 'the pod tail',
    inputs: [':', 'tail', '\r'],
    boxes: ['Pods'],
    findFault: compareObjects('Pods', 'deployments', /^.. shop\/(\w+) +(\d+\/\d+)/u),
  },
  {
    name: 'Objects',
    inputs: ['7'],
    boxes: ['Objects'],
    findFault: compareObjects('Objects', 'pods', / shop +(\S+) +(\d+\/\d+)/u),
  },
];

export function findUnmarkedBox(frame: string, { boxes }: View): string | undefined {
  if (readBox(frame, 'Actions').rows.some((row) => row.includes('newest revision'))) {
    return 'no member responds, but Actions still has a newest revision';
  }
  const unmarked = boxes.find((name) => {
    const { title, footer } = readBox(frame, name);
    return title !== '' && !/stale|not live|not followed|\bcut\b/u.test(`${title} ${footer}`);
  });
  return unmarked && `no member responds, but ${unmarked} is not marked as stale`;
}
