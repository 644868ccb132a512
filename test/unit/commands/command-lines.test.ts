import assert from 'node:assert/strict';
import test from 'node:test';
import { listAcceptedFlags } from '../../../source/commands/aliases/global-flags.js';
import { parseArguments } from '../../../source/commands/parse.js';
import { loadCommands } from '../../../source/commands/registry.js';
import { type FlagSpec, UsageError } from '../../../source/commands/shared/command.js';
import { scaleRounds } from '../../support/rounds.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';

const commands = (await loadCommands()).filter(({ raw }) => raw !== true);

function parse([name, ...argv]: readonly string[]) {
  const command = commands.find((each) => each.name === name) ?? assert.fail(name);
  const { operands, flags } = parseArguments(argv, listAcceptedFlags(command), command);
  return { operands, flags: Object.fromEntries(flags) };
}

for (const [line, operands, flags] of [
  ['get --prefix true', ['true'], { prefix: true }],
  ['get /a --password -abc', ['/a'], { password: '-abc' }],
  ['get /a --password="abc" --cacert="ca.crt"', ['/a'], { password: '"abc"', cacert: 'ca.crt' }],
  ['get /a --endpoints a --endpoints=b', ['/a'], { endpoints: 'a,b' }],
  ['put /a -5 --dry-run', ['/a', '-5'], { 'dry-run': true }],
  ['put /a --file - --yes=1', ['/a'], { file: '-', yes: true }],
  ['put /a false --yes=false', ['/a', 'false'], {}],
  ['put /a --yes -- true', ['/a', 'true'], { yes: true }],
  ['get /a true --keys-only', ['/a', 'true'], { 'keys-only': true }],
  ['status -o json', [], { 'write-out': 'json' }],
  ['get --json true', ['true'], { 'write-out': 'json' }],
  ['get /a --output=yaml', ['/a'], { 'write-out': 'yaml' }],
  ['kube get pods --json', ['get', 'pods'], { output: 'json' }],
  ['search x --value -o', ['x'], { value: '-o' }],
  ['copy /a --to-prefix --dry-run', ['/a'], { 'to-prefix': '', 'dry-run': true }],
] as const) {
  test(`${line} is read as it is meant`, () => assert.deepEqual(parse(line.split(' ')), { operands, flags }));
}

for (const [line, message] of [
  ['put --yes /flag --dry-run false', /--dry-run false is ambiguous/u],
  ['put /flag --yes true', /ambiguous/u],
  ['del /a --yes true', /ambiguous/u],
  ['lock /a --yes kubectl get pods -o json', /unknown flag -o/u],
  ['status --json=false', /unknown flag --json/u],
  ['del --yes false', /ambiguous/u],
  ['del /a --yes no', /ambiguous/u],
  ['del /a --yes False', /ambiguous/u],
  ['lock /a --yes false', /ambiguous/u],
  ['del /a --yes --prev-kv True', /ambiguous/u],
  ['del /a --prefix true --yes', /write --prefix=true to set the flag/u],
  ['defrag --yes false', /ambiguous/u],
  ['user add --no-password true', /ambiguous/u],
  ['get /a --keys-only true', /--keys-only true is ambiguous/u],
  ['get --keys-only false /a', /--keys-only false is ambiguous/u],
  ['get /a --json true', /leave out true/u],
  ['kube get pods -A true', /-A true is ambiguous/u],
  ['put /a v --dry-run=client --yes', /cannot be "client"/u],
  ['put /a v --dry_run --yes', /unknown flag --dry_run; did you mean --dry-run\?/u],
  ['put /a v --yes --no-yes', /unknown flag --no-yes/u],
  ['get /a --endpoints= /b', /--endpoints needs a value/u],
  ['del /a --prefix --yes --snapshot --dry-run', /--snapshot needs a value/u],
  ['del /a --prefix --yes --snapshot -dry-run', /--snapshot needs a value/u],
  ['del /a --prefix --yes --snapshot --dryrun', /--snapshot needs a value/u],
  ['del /a --yes --password --dry-run', /--password needs a value/u],
] as const) {
  test(`${line} is refused`, () => assert.throws(() => parse(line.split(' ')), message));
}

const texts = [
  'a',
  '007',
  '1e3',
  '0x10',
  'a=b',
  'a b',
  'a\nb',
  'a,b',
  '-',
  '-5',
  'é',
  '__proto__',
  'null',
  '"',
];

function spellFlag(spec: FlagSpec, random: SeededRandom): { value: string | true; argv: readonly string[] } {
  const dashed = spec.short !== undefined && random.chance(50) ? `-${spec.short}` : `--${spec.name}`;
  if (spec.type === 'boolean') {
    return { value: true, argv: [dashed + random.pick(['', '=true', '=1', '=T'])] };
  }
  if (random.chance(50)) {
    const value = random.pick(spec.choices ?? [...texts, 'true', '"quoted"', "''", '-abc']);
    return { value, argv: [dashed, value] };
  }
  const value = random.pick(spec.choices ?? [...texts, 'false', '--yes', '--']);
  return { value, argv: [`${dashed}${dashed.length === 2 ? random.pick(['', '=']) : '='}${value}`] };
}

test("any flags and operands, in any order and any of pflag's spellings, arrive unchanged", () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  for (let round = 0; round < scaleRounds(1_000); round += 1) {
    const command = random.pick(commands);
    const operands = Array.from({ length: random.below(4) }, () => random.pick([...texts, '', '"a"']));
    const groups: (readonly string[])[] = operands.map((operand) => [operand]);
    const flags: Record<string, string | boolean> = {};
    for (const spec of listAcceptedFlags(command).filter(() => random.chance(15))) {
      const { value, argv } = spellFlag(spec, random);
      flags[spec.name] = value;
      groups.splice(random.below(groups.length + 1), 0, argv);
    }
    const tail = random.pick([[], ['--', 'false', '--yes', '--', '-w']]);
    const line = [command.name, ...groups.flat(), ...tail];
    const expected = { operands: [...operands, ...tail.slice(1)], flags };
    assert.deepEqual(parse(line), expected, `TEST_SEED=${seed}: ${JSON.stringify(line)}`);
  }
});

test('no other argument crashes the parser, drops --dry-run, or makes a yes of --yes false', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const changes = commands.filter(({ flags }) => flags.some(({ name }) => name === 'dry-run'));
  for (let round = 0; round < scaleRounds(2_000); round += 1) {
    const command = random.pick(changes);
    const names = listAcceptedFlags(command).flatMap(({ name }) =>
      /^(?:yes|dry-run)$/u.test(name) ? [] : `--${name}`,
    );
    const pool = [...texts, ...names, '', 'true', '-=', '--=', '---', '--constructor', '-w'];
    const noise = () => Array.from({ length: random.below(3) }, () => random.pick(pool));
    const line = [
      command.name,
      ...noise(),
      '--dry-run',
      ...noise(),
      ...random.pick([['--yes', 'false'], ['--yes=false']]),
      ...noise(),
    ];
    try {
      const { flags } = parse(line);
      assert.deepEqual([flags['dry-run'], flags['yes']], [true, undefined]);
    } catch (error) {
      assert.ok(error instanceof UsageError, `TEST_SEED=${seed}: ${JSON.stringify(line)}: ${error}`);
    }
  }
});
