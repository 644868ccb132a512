import { hash } from 'node:crypto';
import { encode } from '../game-day/checks/gateway.js';
import { waitUntil } from '../game-day/limits.js';
import type { Cell } from './cell.js';
import { reportPath } from './operations/files.js';
import { secret } from './site/client.js';
import { type Member, workDirectory } from './site/member.js';
import type { Site } from './site/site.js';
import { listDifferences, readFiles, readKeys, readState, type State } from './site/state.js';

const electionLimitMs = 30_000;
const checksumBytes = 32;

function describeFacts(names: readonly string[], found: State, wanted: State): string {
  const quote = (fact: string | undefined): string =>
    fact === undefined ? 'absent' : JSON.stringify(fact.slice(0, 30));
  const shown = names
    .slice(0, 3)
    .map((name) => `${name} is ${quote(found[name])}, not ${quote(wanted[name])}`);
  return `${shown.join('; ')} (${names.length} in all)`;
}

/** The serving members, without learners and without those that the command has removed. */
async function listVoters({ client, serving }: Site): Promise<readonly Member[]> {
  const listed = await client.listMembers().catch(() => undefined);
  return serving.filter(
    ({ host }) => listed?.some(({ name, isLearner }) => name === host.name && !isLearner) ?? true,
  );
}

async function tryWrite({ client }: Member): Promise<string | undefined> {
  try {
    await client.flush();
    await client.put({ '/probe': 'written' });
    await client.deletePrefix('/probe');
    return undefined;
  } catch (error) {
    return String(error);
  }
}

export async function checkWritable({ site, transcript, before }: Cell): Promise<void> {
  for (const member of [...(await listVoters(site)), ...(site.staging === undefined ? [] : [site.staging])]) {
    let failure: string | undefined;
    const isFull = (): boolean => /space exceeded/u.test(failure ?? '');
    await waitUntil(electionLimitMs, async () => {
      failure = await tryWrite(member);
      return failure === undefined || isFull() || !member.isRunning;
    });
    if (failure !== undefined && !(isFull() && before['alarm NOSPACE'] !== undefined)) {
      transcript.violate(
        'writable',
        `${member.host.name} takes no write: ${member.isRunning ? failure : 'etcd has exited'}`,
      );
    }
  }
}

export async function checkOneCluster({ site, transcript }: Cell): Promise<void> {
  const { cluster_id: id, revision } = await site.client.readHeader();
  for (const { client, host } of site.serving) {
    // A removed member does not respond.
    const status = await client.call('maintenance/status').catch(() => undefined);
    if (status !== undefined && status.header.cluster_id !== id) {
      return transcript.violate(
        'one-cluster',
        `${host.name} and ${site.witness.host.name} run in different clusters`,
      );
    }
  }
  for (const { client, host } of (await listVoters(site)).filter((member) => member !== site.witness)) {
    const [own, wanted] = [await readKeys(client, revision), await readKeys(site.client, revision)];
    const different = listDifferences(own, wanted);
    if (different.length > 0) {
      transcript.violate('one-cluster', `on ${host.name}, ${describeFacts(different, own, wanted)}`);
    }
  }
}

function listPlannedFacts(cell: Cell): State {
  const planned = Object.entries(cell.operation.expect?.(cell.before, cell) ?? {});
  return Object.fromEntries(planned.filter(([name]) => !cell.foreignFacts.has(name)));
}

/** Each fact has its old value or the planned one. */
export function checkOnlyThePlan(cell: Cell, after: State): void {
  const { output, mayChange } = cell.operation;
  const planned = { ...cell.before, ...listPlannedFacts(cell) };
  const isOutput = (name: string): boolean =>
    output?.endsWith('/') ? name.startsWith(`file ${output}`) : name === `file ${output}`;
  const unplanned = listDifferences(cell.before, after).filter(
    (name) =>
      cell.foreignFacts.has(name) ||
      !(after[name] === planned[name] || isOutput(name) || mayChange?.test(name)),
  );
  if (unplanned.length > 0) {
    cell.transcript.violate('only-the-plan', describeFacts(unplanned, after, planned));
  }
}

export async function checkEffect(cell: Cell, after: State): Promise<void> {
  const planned = listPlannedFacts(cell);
  const missing = Object.keys(planned).filter((name) => after[name] !== planned[name]);
  if (missing.length > 0) {
    cell.transcript.violate('succeeds', describeFacts(missing, after, planned));
  } else if ((await cell.operation.isDone?.(cell, after)) === false) {
    cell.transcript.violate('succeeds', 'the command did not have its effect');
  }
}

function isWhole(path: string, content: Buffer): boolean {
  if (path.endsWith('.db')) {
    return hash('sha256', content.subarray(0, -checksumBytes), 'buffer').equals(
      content.subarray(-checksumBytes),
    );
  }
  try {
    return !path.endsWith('.json') || JSON.parse(content.toString()) !== undefined;
  } catch {
    return false;
  }
}

export function checkFiles({ site, transcript }: Cell): void {
  for (const [path, content] of readFiles(site.home.host, workDirectory)) {
    if (!isWhole(path, content)) {
      transcript.violate('whole-files', `${path} is incomplete`);
    }
  }
}

/** Returns the arguments of each command in the last section Undo of a run. */
function findUndoLines(output: string): string[] {
  const section = output.match(/^ {2}Undo\n(?: {4}.*\n)+/gmu)?.at(-1) ?? '';
  return [...section.matchAll(/^ +etcdscope (.*)/gmu)].map(([, line = '']) => line);
}

/** Types the printed commands, those of the last run first, until all is as before. */
export async function checkUndo(cell: Cell, after: State): Promise<void> {
  let state = after;
  const listChanged = (): string[] =>
    listDifferences(cell.before, state).filter((name) => /^(?:staging )?(?:key|lease) /u.test(name));
  if (cell.operation.output !== undefined && listChanged().length > 0) {
    cell.transcript.note('the history is compacted, so the undo needs the snapshot');
    await cell.site.client.compact();
  }
  const printed = new Set(cell.runs.toReversed().flatMap(({ output }) => findUndoLines(output)));
  for (const line of printed.size > 0
    ? printed
    : (cell.operation.listUndoLines?.(cell) ?? []).map((each) => `${each} ${cell.flags}`)) {
    if (listChanged().length > 0) {
      const { output } = await cell.type(line);
      // No proof shows who made a small transaction whose response was lost. The undo then prints the way on.
      const [, unproven] = /run (?:sudo )?etcdscope (undo .* --allow-unproven.*)/u.exec(output) ?? [];
      if (unproven !== undefined) {
        await cell.type(unproven);
      }
      state = await readState(cell.site);
    }
  }
  if (listChanged().length > 0) {
    cell.transcript.violate('undo', describeFacts(listChanged(), state, cell.before));
  }
}

export function checkSecrets({ site, output, transcript }: Cell): void {
  // Base64 has one spelling for each offset of the secret in a value.
  const spellings = [
    secret,
    Buffer.from(secret).toString('hex'),
    ...[0, 1, 2].map((offset) => encode(secret.slice(offset, offset + 9))),
  ];
  const places: (readonly [string, string | Buffer])[] = [
    ['the terminal', output],
    ...site.members.flatMap(({ host }) => readFiles(host, '/root')),
    ...readFiles(site.home.host, workDirectory).filter(([path]) => path === reportPath),
  ];
  for (const [place, content] of places) {
    if (spellings.some((spelling) => content.includes(spelling))) {
      transcript.violate('no-leak', `${place} has a secret`);
    }
  }
}
