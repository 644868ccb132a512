/** The tests of which CI runs only a share: long files, game-day seeds, hazard cells and repairs on real hosts. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { drawSample, pairs } from '../../../test/stress/hazards/matrix.js';
import { allCases, isCheap } from '../../../test/stress/real-hosts/repair/case-list.js';
import { listTestFiles, readProjectFile, root } from '../files.js';
import { drawNumber, rotate } from './rotation.js';

export interface Entry {
  readonly name: string;
  readonly isEdited: boolean;
  /** A test file with its variables, or a script of package.json with its arguments. */
  readonly work:
    | { readonly file: string; readonly env: Readonly<Record<string, string>> }
    | { readonly script: string; readonly args: readonly string[] };
  /** The commands that build what it needs, beyond what `npm test` and the real-host scenarios need. */
  readonly builds: readonly string[];
  /** See `Job`. */
  readonly weight: number;
  /** The entry fails after this time, which is several times what the slowest of its kind needs on a busy machine. */
  readonly limitMinutes: number;
}

/** The inputs that decide the order of the queue and its seeds. */
export interface Choice {
  readonly commit: string;
  readonly editedFiles: ReadonlySet<string>;
}

const buildEtcd35 = 'scripts/build-etcd.sh 3.5';
const buildKine = 'scripts/build-kine.sh';

/** A multiple of the length of each list of versions, so that all versions of a list get as many turns. */
const versionTurns = 12;

/** Each file there boots a host, and mostly waits for elections and repairs. */
const realHostFolder = 'test/stress/real-hosts/one-host/';

const hazardCellCount = 120;
const repairCount = 6;

/**
 * The faults that only `--fault` plays, with the number of seeds that have passed. `lossy-peer-network` is left out,
 * because no seed decides which packets the kernel drops.
 */
const namedFaults = {
  'unit-never-active': 2,
  'added-voter-not-started': 3,
  'added-voter-wrong-port': 3,
  'founders-with-one-name': 2,
};

interface Game {
  readonly name: string;
  /** The script of package.json, if it is not `game-day`. Its folder in test/stress/ has the same name. */
  readonly script?: string;
  readonly flags: readonly string[];
  readonly seeds: number;
  readonly count: number;
}

/** A commit plays `count` of the first `seeds`, which are known to pass, so that a failure is a regression. */
const games: readonly Game[] = [
  { name: 'game day', flags: [], seeds: 100, count: 5 },
  { name: 'control plane', flags: ['--control-plane'], seeds: 36, count: 3 },
  { name: 'disagreements', script: 'disagreements', flags: [], seeds: 60, count: 4 },
  ...Object.entries(namedFaults).map(([fault, seeds]) => ({
    name: `game day, ${fault}`,
    flags: ['--fault', fault],
    seeds,
    count: 1,
  })),
];

/** Returns the texts of a test file and of the test code that it imports, directly or not. */
function readWithImports(file: string, texts = new Map<string, string>()): ReadonlyMap<string, string> {
  // The list of all versions is no need for any of them.
  if (!texts.has(file) && /^test\/(?!support\/etcd\/etcd-binaries)/u.test(file)) {
    const text = readProjectFile(file);
    texts.set(file, text);
    for (const [, path = ''] of text.matchAll(/'(\.[^']+)\.(?:js|ts)'/gu)) {
      const imported = [`${path}.ts`, `${path}.tsx`].map((each) => join(file, '..', each));
      for (const found of imported.filter((each) => existsSync(join(root, each)))) {
        readWithImports(found, texts);
      }
    }
  }
  return texts;
}

function listBuilds(file: string): string[] {
  const texts = readWithImports(file);
  return [
    ...(Array.from(texts.values()).some((text) => text.includes("'3.5'")) ? [buildEtcd35] : []),
    ...(texts.has('test/support/etcd/start-kine.ts') ? [buildKine] : []),
  ];
}

function listFileEntries({ commit, editedFiles }: Choice): Entry[] {
  const { long, withTwoVersions } = listTestFiles();
  return [...long, ...withTwoVersions].map((file) => ({
    name: file,
    isEdited: editedFiles.has(file),
    work: {
      file,
      env: {
        TEST_SEED: String(drawNumber(commit, `seed of ${file}`) % 1_000_000_000),
        ...(withTwoVersions.includes(file)
          ? { ETCDSCOPE_TEST_ETCD: '3.7' }
          : { ETCDSCOPE_VERSION_TURN: String(drawNumber(commit, `version of ${file}`) % versionTurns) }),
      },
    },
    get builds() {
      return listBuilds(file);
    },
    ...(file.startsWith(realHostFolder) ? { weight: 2, limitMinutes: 20 } : { weight: 1, limitMinutes: 25 }),
  }));
}

/** Returns the text of all edited files below a folder. A cell or a case counts as edited if this text has its name. */
function readEdited({ editedFiles }: Choice, folder: string): string {
  return Array.from(editedFiles)
    .filter((file) => file.startsWith(folder) && file.endsWith('.ts') && existsSync(join(root, file)))
    .map(readProjectFile)
    .join('\n');
}

function listGameEntries(choice: Choice): Entry[] {
  return games.flatMap(({ name, script = 'game-day', flags, seeds, count }) => {
    const isEdited = readEdited(choice, `test/stress/${script}/`) !== '';
    // Seeds in a row take faults, layouts and versions in turn.
    const first = drawNumber(choice.commit, name);
    return Array.from({ length: count }, (_, index) => {
      const seed = 1 + ((first + index) % seeds);
      return {
        name: `${name}, seed ${seed}`,
        isEdited,
        work: { script, args: [...flags, '--seeds', '1', '--seed', String(seed)] },
        builds: [buildEtcd35],
        weight: 2,
        limitMinutes: 20,
      };
    });
  });
}

function listHazardEntries(choice: Choice): Entry[] {
  const edited = readEdited(choice, 'test/stress/hazards/');
  const seed = drawNumber(choice.commit, 'hazards');
  return drawSample(pairs, hazardCellCount, seed).map(({ name, operation, hazard }) => ({
    name: `hazard ${name}`,
    isEdited: [operation, hazard].some((part) => edited.includes(`name: '${part.name}'`)),
    work: {
      script: 'hazards',
      args: ['--seed', String(seed), '--command', operation.name, '--hazard', hazard.name],
    },
    builds: [buildEtcd35],
    weight: 1,
    limitMinutes: 10,
  }));
}

function listRepairEntries(choice: Choice): Entry[] {
  const edited = readEdited(choice, 'test/stress/real-hosts/repair/');
  const seed = drawNumber(choice.commit, 'repairs');
  const entries = allCases.filter(isCheap).map(({ name }) => ({
    name: `repair ${name}`,
    isEdited: edited.includes(`'${name}'`),
    // The ways that interrupt a repair race with its last step, so CI leaves them out.
    work: { script: 'real-hosts-repairs', args: ['--seed', String(seed), '--case', name, '--way', 'run'] },
    builds: [],
    weight: 3,
    limitMinutes: 25,
  }));
  // With the order of the queue itself, the sample would always stand at the front of the queue.
  return rotate(entries, `sample of ${choice.commit}`).slice(0, repairCount);
}

/** Returns the queue of a commit, in its order. */
export function listEntries(choice: Choice): Entry[] {
  const kinds = [listFileEntries, listGameEntries, listHazardEntries, listRepairEntries];
  return rotate(
    kinds.flatMap((list) => list(choice)),
    choice.commit,
  );
}
