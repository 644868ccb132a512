import assert from 'node:assert/strict';
import test from 'node:test';
import { areAllKnown, findFirstOperand, parseArguments } from '../../../source/commands/parse.js';
import { commandEntries } from '../../../source/commands/registry.js';
import { type FlagSpec, UsageError } from '../../../source/commands/shared/command.js';

const specs: readonly FlagSpec[] = [
  { name: 'endpoints', type: 'string', placeholder: 'URL', description: '' },
  { name: 'keys-only', type: 'boolean', description: '' },
  { name: 'write-out', short: 'w', type: 'string', choices: ['table', 'json'], description: '' },
];

const refused = (argv: readonly string[], text: RegExp): void =>
  assert.throws(
    () => parseArguments(argv, specs),
    (error) => error instanceof UsageError && text.test(error.message) && !error.message.includes('\n'),
  );

test('flags have one or two dashes, and = or a blank before the value; all other words are operands', () => {
  const { operands, flags } = parseArguments(
    ['/registry/', '--endpoints=a:1,b:2', '--keys-only', '-w', 'json', 'more'],
    specs,
  );
  assert.deepEqual(operands, ['/registry/', 'more']);
  assert.deepEqual(Object.fromEntries(flags), {
    endpoints: 'a:1,b:2',
    'keys-only': true,
    'write-out': 'json',
  });
});

test('a flag may begin with no-', () => {
  const withNo: readonly FlagSpec[] = [...specs, { name: 'no-headers', type: 'boolean', description: '' }];
  assert.deepEqual([...parseArguments(['--no-headers', 'pods'], withNo).flags], [['no-headers', true]]);
  assert.deepEqual([...parseArguments(['pods'], withNo).flags], []);
});

test('a short flag may have its value attached, and follow other short flags, as in etcdctl and kubectl', () => {
  const withAll: readonly FlagSpec[] = [
    ...specs,
    { name: 'all', short: 'A', type: 'boolean', description: '' },
  ];
  for (const argv of [['-A', '-wjson'], ['-Awjson'], ['-Aw', 'json'], ['-A=true', '-w=json']]) {
    const { flags, operands } = parseArguments([...argv, '--', '-wtable'], withAll);
    assert.deepEqual(Object.fromEntries(flags), { all: true, 'write-out': 'json' }, argv.join(' '));
    assert.deepEqual(operands, ['-wtable']);
  }
  assert.equal(findFirstOperand(['-wjson', 'get'], specs), 1);
});

test('a flag that is turned off counts as not given, and a value that is no boolean is refused', () => {
  for (const value of ['false', '0', 'F']) {
    assert.deepEqual([...parseArguments([`--keys-only=${value}`], specs).flags], []);
  }
  for (const value of ['true', '1', 'True']) {
    assert.deepEqual([...parseArguments([`--keys-only=${value}`], specs).flags], [['keys-only', true]]);
  }
  refused(['--keys-only=client'], /--keys-only cannot be "client"/);
  const overriding: FlagSpec = {
    name: 'insecure-transport',
    type: 'boolean',
    description: '',
    environment: 'INSECURE',
  };
  assert.deepEqual(
    [...parseArguments(['--insecure-transport=false'], [overriding]).flags],
    [['insecure-transport', false]],
  );
});

test('every word after -- is an operand', () => {
  assert.deepEqual(parseArguments(['--', '--endpoints'], specs).operands, ['--endpoints']);
});

test('numbers stay text, so that a key 007 is not 7', () => {
  assert.deepEqual(parseArguments(['007', '1e3'], specs).operands, ['007', '1e3']);
});

test('bad flags get one sentence that says what to write', () => {
  refused(['--endpoint', 'x'], /unknown flag --endpoint; did you mean --endpoints\?/);
  refused(['--keysOnly'], /unknown flag --keysOnly; did you mean --keys-only\?/);
  refused(['--format', 'json'], /unknown flag --format; see --help/);
  refused(['--nonsense-flag'], /unknown flag --nonsense-flag; see --help/);
  refused(['-z'], /unknown flag -z/);
  refused(['-W', 'json'], /unknown flag -W;/);
  refused(['--VALUEZ=secret'], /unknown flag --VALUEZ;/);
  refused(['--endpoints'], /--endpoints needs a value: --endpoints URL/);
  refused(['-w', 'yaml'], /--write-out cannot be yaml; use one of table, json/);
  refused(['-w', 'json', '-w', 'table'], /once/);
});

test('the command is the first operand, also after flags', () => {
  assert.equal(findFirstOperand(['get', 'x'], specs), 0);
  assert.equal(findFirstOperand(['-w', 'json', 'status'], specs), 2);
  assert.equal(findFirstOperand([], specs), undefined);
});

test('a flag of another command before the name is noticed', () => {
  assert.equal(areAllKnown(['-w', 'json', '--endpoints=a:1', 'status'], specs), true);
  assert.equal(areAllKnown(['--rev', '7', 'get'], specs), false);
});

test('the registry has the same names as the commands', async () => {
  for (const { name, aliases, load } of commandEntries) {
    const command = await load();
    assert.equal(command.name, name);
    assert.deepEqual(command.aliases ?? [], aliases);
  }
});

test('a flag that is given twice is named as it is written', () => {
  refused(['--write-out', 'json', '-w', 'table'], /^the flag --write-out can only be set once$/u);
});

test('a misspelt flag name does not compile', () => {
  // @ts-expect-error
  assert.equal(parseArguments(['--keys-only'], specs).flags.has('keysonly'), false);
});
