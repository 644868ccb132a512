import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  complete,
  nextOperands,
  type Vocabulary,
} from '../../../source/commands/program/completion/complete.js';
import { suggestMember } from '../../../source/commands/program/completion/names.js';
import { splitWords } from '../../../source/commands/program/completion/split-arguments.js';
import { loadCommands } from '../../../source/commands/registry.js';

describe('the words of a typed line', () => {
  test('end at blanks that are not quoted, and the last one may be empty or open', () => {
    const lines: Record<string, readonly string[]> = {
      'etcdscope get ': ['etcdscope', 'get', ''],
      "etcdscope  get '/a b' x": ['etcdscope', 'get', '/a b', 'x'],
      'etcdscope get "/a \\"b" a\\ b': ['etcdscope', 'get', '/a "b', 'a b'],
      "etcdscope --context 'pr": ['etcdscope', '--context', 'pr'],
      'a "b c"d\'e f\'': ['a', 'b cde f'],
      'etcdscope get a\\': ['etcdscope', 'get', 'a'],
      '': [''],
    };
    for (const [line, words] of Object.entries(lines)) {
      assert.deepEqual(splitWords(line), words, line);
    }
  });
});

describe('the operands that can follow', () => {
  test('are read from how the help writes them', () => {
    assert.deepEqual(nextOperands('KEY [RANGE_END]', []), ['KEY']);
    assert.deepEqual(nextOperands('KEY [RANGE_END]', ['a']), ['RANGE_END']);
    assert.deepEqual(nextOperands('KEY [RANGE_END]', ['a', 'b']), []);
    assert.deepEqual(nextOperands('[MEMBER...]', ['a', 'b']), ['MEMBER']);
    assert.deepEqual(nextOperands('save FILE | status FILE', []), ['save', 'status']);
    assert.deepEqual(nextOperands('save FILE | status FILE', ['save']), ['FILE']);
    assert.deepEqual(nextOperands('[list | use CONTEXT]', ['list']), []);
    assert.deepEqual(nextOperands('', []), []);
  });
});

const connection = [
  { name: 'endpoints', type: 'string', placeholder: 'URL', description: '' },
  { name: 'context', type: 'string', placeholder: 'CONTEXT', description: '' },
  { name: 'cacert', type: 'string', placeholder: 'FILE', description: '' },
] as const;

const suggest = (...words: readonly string[]) => words.map((word) => ({ word, meaning: '' }));

/** The program's own vocabulary. Contexts and members are fakes that show how they were requested. */
function vocabulary(asked: string[] = []): Vocabulary {
  return {
    listCommands: async () => suggest(...(await loadCommands()).map(({ name }) => name)),
    findCommand: async (name) => {
      const command = (await loadCommands()).find((each) => each.name === name);
      return command && { ...command, flags: [...command.flags, ...connection] };
    },
    commonFlags: connection,
    listContexts: async () => suggest('prod', 'test'),
    listMembers: async (flags) => {
      asked.push(String(flags.get('endpoints')));
      return suggest('m1', 'm2');
    },
  };
}

/** The suggested words, or the kind of files that the shell should list. */
async function completed(line: string, asked?: string[]): Promise<readonly string[]> {
  const completion = await complete(splitWords(line).slice(1), vocabulary(asked));
  return typeof completion === 'string' ? [`its ${completion}`] : completion.map(({ word }) => word);
}

describe('completion', () => {
  test('offers the commands and flags of the drop-ins', async () => {
    assert.ok((await completed('etcdscope ctl -w json member ')).includes('promote'));
    assert.ok((await completed('etcdscope ctl get --pre')).includes('--prefix'));
    assert.ok((await completed('etcdscope utl ')).includes('hashkv'));
    assert.deepEqual(await completed('etcdscope ctl snapshot save '), ['its files']);
  });

  test('offers commands, subcommands, contexts and fixed words', async () => {
    assert.ok((await completed('etcdscope ')).includes('triage'));
    assert.ok((await completed('etcdscope --endpoints x ')).includes('triage'));
    assert.deepEqual(await completed('etcdscope snapshot '), [
      'save',
      'list',
      'status',
      'verify',
      'drill',
      'restore',
    ]);
    assert.deepEqual(await completed('etcdscope context use '), ['prod', 'test']);
    assert.deepEqual(await completed('etcdscope --context '), ['prod', 'test']);
    assert.deepEqual(await completed('etcdscope members -w '), ['table', 'json', 'simple']);
    assert.deepEqual(await completed('etcdscope get --order='), ['--order=ASCEND', '--order=DESCEND']);
    assert.deepEqual(await completed('etcdscope watch --type put,delete,'), [
      'put,delete,create',
      'put,delete,update',
    ]);
    assert.ok((await completed('etcdscope watch --kind pods,')).includes('pods,deployments'));
  });

  test('offers flags once, also where nothing else can follow', async () => {
    assert.deepEqual(await completed('etcdscope members -w json --context prod -'), [
      '--endpoints',
      '--cacert',
    ]);
    assert.ok((await completed('etcdscope status ')).includes('--write-out'));
    assert.deepEqual(await completed('etcdscope get '), [], 'a key is to follow');
    assert.ok((await completed('etcdscope snapshot restore a.db --')).includes('--bump-revision'));
    assert.ok(!(await completed('etcdscope snapshot save a.db --')).includes('--bump-revision'));
  });

  test('leaves files and directories to the shell', async () => {
    assert.deepEqual(await completed('etcdscope --cacert '), ['its files']);
    assert.deepEqual(await completed('etcdscope --cacert=/etc/'), ['its files']);
    assert.deepEqual(await completed('etcdscope snapshot verify '), ['its files']);
    assert.deepEqual(await completed('etcdscope decode a.bin '), ['its files']);
    assert.deepEqual(await completed('etcdscope local --data-dir '), ['its directories']);
  });

  test('asks the cluster that the line names for members, and only for them', async () => {
    const asked: string[] = [];
    await completed('etcdscope --endpoints a:1 ', asked);
    await completed('etcdscope defrag --endpoints a:1 -', asked);
    assert.deepEqual(asked, []);
    assert.deepEqual(await completed('etcdscope defrag --endpoints a:1 m1 ', asked), ['m2']);
    assert.deepEqual(asked, ['a:1']);
  });

  test('offers the id of a member whose name a shell or the program would read as something else', () => {
    assert.equal(suggestMember({ id: 0xabcn, name: 'etcd-1.example' }).word, 'etcd-1.example');
    for (const name of ['', '$(reboot)', 'a b', '--yes', 'x;ls', '\x1b[2J', '~root', 'a*']) {
      assert.equal(suggestMember({ id: 0xabcn, name }).word, 'abc', name);
    }
  });

  test('offers nothing for what it does not know', async () => {
    assert.deepEqual(await completed('etcdscope frobnicate '), []);
    assert.deepEqual(await completed('etcdscope get --frobnicate='), []);
  });
});
