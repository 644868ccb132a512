/** Operators type what a message prints, so each command must exist, have its flags, and know its cluster. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript';
import type { AuditEntry } from '../../../source/actions/plans/audit.js';
import type { Json } from '../../../source/base/text/json-output.js';
import { listAcceptedFlags } from '../../../source/commands/aliases/global-flags.js';
import { listFlags } from '../../../source/commands/choose-command.js';
import type { CommandTable } from '../../../source/commands/etcdctl/command-line/command-table.js';
import { etcdctlTable } from '../../../source/commands/etcdctl/table.js';
import { etcdutlTable } from '../../../source/commands/etcdutl/table.js';
import { commandEntries, findCommand, loadInspector } from '../../../source/commands/registry.js';
import { commandFlagsOf } from '../../../source/commands/shared/command-flags.js';
import type { FlagName } from '../../../source/commands/shared/flag-name.js';
import { repeatCommandLine } from '../../../source/commands/shared/repeat-command-line.js';
import { type CommandFlags, noCommandFlags } from '../../../source/messages/command-flags.js';
import { message } from '../../../source/messages/message.js';
import { renderText } from '../../../source/messages/render.js';
import {
  type EtcdscopeCommand,
  onExamined,
  onOtherHost,
  onThisHost,
  withoutCluster,
} from '../../../source/messages/typed-command.js';

const root = join(import.meta.dirname, '../../..');

/** The text of a literal, with `X` for each computed part. */
function readLiteral(node: ts.Node): string | undefined {
  if (ts.isTemplateExpression(node)) {
    return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join('X');
  }
  return ts.isStringLiteralLike(node) ? node.text : undefined;
}

interface SourceText {
  readonly text: string;
  /** Prose is every string outside help fields and typed commands. */
  readonly kind: 'prose' | 'help' | 'argument' | 'client';
  readonly command?: EtcdscopeCommand;
}

const builders = new Map(
  Object.entries({ onExamined, onThisHost, onOtherHost, withoutCluster, createKeysCommand: onExamined }),
);

const readCallee = (node: ts.Node): string =>
  ts.isCallExpression(node) && ts.isIdentifier(node.expression) ? node.expression.text : '';

const readFieldName = (node: ts.Node): string =>
  (ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node)) && ts.isIdentifier(node.name)
    ? node.name.text
    : '';

const helpField = /^(?:\w*[eE]xamples|description|summary|actionSummaries|meaning)$/u;

function listTexts(
  node: ts.Node,
  kind: SourceText['kind'],
  hasHelp: boolean,
  texts: SourceText[] = [],
): SourceText[] {
  const text = readLiteral(node);
  texts.push(...(text === undefined ? [...readCall(node), ...readClientCall(node)] : [{ text, kind }]));
  const field = readFieldName(node);
  const isCommand = field === 'command' || /^(?:host|shell)Command$/u.test(readCallee(node));
  const inner = hasHelp && helpField.test(field) ? 'help' : isCommand ? 'argument' : kind;
  node.forEachChild((child) => void listTexts(child, inner, hasHelp, texts));
  return texts;
}

/** Turns a call that builds a command into a sentence. A computed argument gives all flags that it may have. */
function readCall(node: ts.Node): readonly SourceText[] {
  const name = readCallee(node);
  if (
    !ts.isCallExpression(node) ||
    !(builders.has(name) || /^(?:host|shell|formatOwn)Command$/u.test(name))
  ) {
    return [];
  }
  const words = node.arguments.flatMap(
    (each) =>
      readLiteral(each) ?? [
        'X',
        ...listTexts(each, 'argument', false).flatMap(({ text }) => (text.startsWith('--') ? text : [])),
      ],
  );
  const command =
    name === 'formatOwnCommand'
      ? (words[0] === 'none' ? withoutCluster : onThisHost)(...words.slice(1))
      : builders.get(name)?.(...words);
  if (command === undefined) {
    return words[0] === 'etcdscope' ? [{ text: `run ${words.join(' ')}`, kind: 'argument' }] : [];
  }
  return [{ text: `run etcdscope ${command.words.join(' ')}`, kind: 'argument', command }];
}

/** The functions that begin a command with its program. */
const clientBuilders: Readonly<Record<string, string>> = {
  helm: 'helm',
  kubectlFor: 'kubectl',
  kubectlLine: 'kubectl',
};

/** Turns the arguments of another program's command into its line. A variable stands for itself. */
function readClientCall(node: ts.Node): readonly SourceText[] {
  const name = readCallee(node);
  const program = /^(?:host|shell)Command$/u.test(name) ? '' : clientBuilders[name];
  if (!ts.isCallExpression(node) || typeof program !== 'string') {
    return [];
  }
  const words = node.arguments.map(
    (each) => readLiteral(each) ?? (ts.isIdentifier(each) ? `--${each.text}` : 'X'),
  );
  const text = [program, ...words].join(' ').trim();
  return clientProgram.test(text.split(' ')[0] ?? '') ? [{ text, kind: 'client' }] : [];
}

const clientProgram = /\b(?:kubectl|helm|oc|etcdctl)\b/u;

/** The usual commands that need root, by their program and first argument. */
const rootCommand =
  /(?<![\w.-])(?:(?:systemctl|journalctl|crictl|swapoff|ss|pgrep|pkill|chown) -|systemctl (?:status|start|stop|restart|enable|disable|reset-failed|daemon-reload)|(?:crictl|docker|podman|nerdctl) (?:ps|pods|logs|stop|restart)\b|kubeadm (?:certs|kubeconfig user|init phase)|(?:k3s|rke2) certificate )/u;

const sources = globSync('{source,node-core}/**/*.{ts,tsx}', { cwd: root });
const commandOrFlag = new RegExp(
  [
    `etcdscope[ ']|--[a-z]|formatOwnCommand`,
    ...builders.keys(),
    rootCommand.source,
    clientProgram.source,
  ].join('|'),
  'u',
);
const allTexts = sources.flatMap((file) => {
  const source = readFileSync(join(root, file), 'utf8');
  // Parsing takes most of the time, so it skips imports, comments, and files without a command or flag.
  const code = source.replaceAll(/^import [^;]*;|^ *(?:\/\*\*[\s\S]*?\*\/|\/\/.*)/gmu, '');
  if (!commandOrFlag.test(code)) {
    return [];
  }
  const kind = /^source\/commands\/program\/(?:help|manual)/u.test(file) ? 'help' : 'prose';
  return listTexts(
    ts.createSourceFile(file, code, ts.ScriptTarget.Latest),
    kind,
    file.startsWith('source/commands/'),
  )
    .filter(({ text }) => text.includes(' '))
    .map((each) => ({ file, ...each }));
});

const messages = allTexts.filter(({ kind }) => kind !== 'client');

const listTableFlags = ({ flags = [], commands = [] }: CommandTable): readonly { name: string }[] => [
  ...flags,
  ...commands.flatMap(listTableFlags),
];

/** @param action the first operand. The flags of the command's other actions are left out */
async function listKnownFlags(name: string, action = ''): Promise<readonly string[]> {
  const command = await (findCommand(name)?.load() ?? loadInspector());
  const table = { ctl: etcdctlTable, utl: etcdutlTable }[name];
  const isAction = command.flags.some(({ actions }) => actions?.includes(action));
  const own = [
    ...listFlags(command),
    ...listAcceptedFlags(command),
    ...((await command.loadRawFlags?.()) ?? []),
  ].filter(({ actions }) => !isAction || actions?.includes(action) !== false);
  return [...own, ...(table === undefined ? [] : listTableFlags(table))].map((flag) => `--${flag.name}`);
}

const findFlags = (text: string): readonly string[] =>
  text.match(/(?<![\w-])--[a-z][a-z\d-]*(?![\w*-])/gu) ?? [];

/** A command ends at punctuation, or at a word that continues the sentence. */
const printedCommand =
  /(?<![\w/.-])(run:? |sudo )?etcdscope((?: (?!(?:and|or|then|--) )[^\s,;|&)#`]*[^\s,;|&)#`.:])+)/giu;

test('each printed command exists, and has its flags', async () => {
  const wrong: string[] = [];
  const printed = messages.flatMap(({ file, text }) =>
    [...text.matchAll(printedCommand)].map((match) => ({ file, match })),
  );
  for (const {
    file,
    match: [line, verb, rest = ''],
  } of printed) {
    const [name = '', action] = rest.trim().split(' ');
    if (findCommand(name) !== undefined || name.startsWith('--')) {
      const known = await listKnownFlags(name, action);
      wrong.push(
        ...findFlags(rest).flatMap((flag) => (known.includes(flag) ? [] : `${file}: ${flag} in ${line}`)),
      );
    } else if (
      (verb !== undefined || action?.startsWith('--')) &&
      !/^(?:[A-Z].*|help|with|without|as|on|in|again|there)$/u.test(name)
    ) {
      wrong.push(`${file}: ${line}`);
    }
  }
  assert.ok(printed.length > 300, 'the search finds the commands');
  assert.deepEqual(wrong, []);
});

/** These commands reach no existing cluster, and need no root. */
const standaloneCommands = ['local', 'node', 'decode', 'completion', 'manual', 'version'];

/** The scripts of distributions get their sudo line by line. Unlike a sentence, a line begins with its command. */
const isShellCode = (file: string, text: string): boolean =>
  /^source\/etcd\/distributions\/|-commands\.ts$/u.test(file) &&
  /^$|^\(|\$\($/u.test(text.slice(0, text.search(rootCommand)));

test('no plain string has a command, because it would lack its cluster and sudo', () => {
  const names = commandEntries
    .flatMap(({ name, aliases }) => [name, ...aliases])
    .filter((name) => !standaloneCommands.includes(name));
  const ownCommand = new RegExp(
    String.raw`(?<![\w/.-])etcdscope (?:--|X |(?:${names.join('|')})(?![\w-]))`,
    'u',
  );
  const helpPointer = /usage: .*|etcdscope (?:\S+ ){0,2}--help/gu;
  const wrong = messages.filter(
    ({ file, text, kind, command }) =>
      (kind !== 'help' && command === undefined && ownCommand.test(text.replaceAll(helpPointer, ''))) ||
      (kind === 'prose' && rootCommand.test(text) && !isShellCode(file, text)),
  );
  assert.deepEqual(
    wrong.map(({ file, text }) => `${file}: ${text}`),
    [],
  );
});

const changingVerbs = [
  'apply|replace|patch|delete|edit|create|scale|rollout|label|annotate|taint|cordon|uncordon|drain|certificate',
  'install|upgrade|rollback|uninstall',
  'put|del|rm|txn|member|alarm|compact|defrag|lease|user|role|auth|snapshot|move-leader|downgrade',
].join('|');

/** The words before a program's name that make it a noun, as in "a file for kubectl apply". */
const mention = /(?:\b(?:for|as|before|of|if|next|which)|is deleted again;) $/u;
const namedCluster = /--(?:kubeconfig|kube-context|endpoints)\b|this cluster/u;

/** Files whose commands get their cluster from a sentence of their own, and the files that write that sentence. */
const namedElsewhere: Readonly<Record<string, readonly string[]>> = {
  'actions/undelete/apply-file.ts': [
    'commands/change/undelete/print.ts',
    'inspector/undelete/view/dialog.ts',
  ],
  'commands/kube/past/object-command.ts': [
    'commands/kube/get.ts',
    'commands/kube/past/history.ts',
    'commands/kube/past/rollback.ts',
  ],
};

test('each change by kubectl, helm or etcdctl names its cluster, because they act on a default', () => {
  const change = new RegExp(
    String.raw`(?<![\w/.-])(?:kubectl|helm|oc|etcdctl)(?: (?:-n \S+|-\S+|X))* (?:${changingVerbs})\b`,
    'gu',
  );
  const changes = allTexts.filter(
    ({ file, text, kind }) =>
      kind !== 'help' &&
      // That file names the managers of fields.
      !file.endsWith('tail/workload-words.ts') &&
      [...text.matchAll(change)].some(({ index }) => !mention.test(text.slice(0, index))),
  );
  const hasSentence = (file: string): boolean =>
    /\b(?:describeKubectlTarget|nameKubectlCluster|nameSetCluster)\(|(?:kubeconfig of|logged in to) this cluster/u.test(
      readFileSync(join(root, file), 'utf8'),
    );
  const wrong = changes.filter(({ file, text }) => {
    const printers = namedElsewhere[file.replace('source/', '')]?.map((each) => `source/${each}`) ?? [file];
    return !namedCluster.test(text) && !printers.every(hasSentence);
  });
  assert.ok(changes.length > 20, 'the search finds the commands');
  assert.deepEqual(
    wrong.map(({ file, text }) => `${file}: ${text}`),
    [],
  );
});

const login = ['--user=app', '--password-file=pw'];
const keyring = ['--encryption-provider-config=keys.yaml', '--token-file=token'];
const clusterSession: CommandFlags = {
  ...noCommandFlags,
  etcdscope: ['--context=staging', '--endpoints=staging:2379', ...login],
  login,
  keyring,
};
const fileSession: CommandFlags = {
  ...noCommandFlags,
  etcdscope: ['--file=old.db', '--identity=age.key'],
  keyring,
};

test('each typed command accepts the flags that its target adds', async () => {
  const wrong: string[] = [];
  const typed = messages.flatMap(({ file, command }) =>
    command && command.words[0] !== 'X' ? { file, command } : [],
  );
  for (const { file, command } of typed) {
    const known = await listKnownFlags(command.words[0] ?? '', command.words[1]);
    for (const line of [clusterSession, fileSession].map((flags) => renderText(command, flags))) {
      wrong.push(
        ...findFlags(line).flatMap((flag) => (known.includes(flag) ? [] : `${file}: ${flag} in ${line}`)),
      );
    }
  }
  assert.ok(typed.length > 200, 'the search finds the commands');
  assert.deepEqual(wrong, []);
});

/** The commands that work on a backup, a directory or the saved contexts. The flags of the last two forms follow in the sentence. */
const clusterless =
  /^(?:open |context |snapshot (?:list|verify|status|restore)\b|.*--(?:file|endpoints)\b|snapshot save$|$)/u;

/** Files whose commands reach no cluster, or name it in another way, with the reason. */
const unconnected: Readonly<Record<string, string>> = {
  'source/commands/choose-command.ts': 'it quotes the command that is running',
  'source/etcd/distributions/procedures/kops.ts': 'the flags of the kops cluster follow',
  'source/triage/rules/backups/stores/judge-stores.ts': 'it asks for a run without the connection',
};

test('only a command that needs no cluster is printed without the connection', () => {
  const wrong = messages.filter(
    ({ file, command }) =>
      command?.target === 'none' && !clusterless.test(command.words.join(' ')) && !(file in unconnected),
  );
  assert.deepEqual(
    wrong.map(({ file, text }) => `${file}: ${text}`),
    [],
  );
});

test('a command names the current context, because that can change before the command is typed', () => {
  const defaults = { source: 'context', values: new Map([['endpoints', 'staging:2379']] as const) };
  const findFlagsIn = (env: Readonly<Record<string, string>>) =>
    commandFlagsOf({ flags: new Map(), shell: env, env, defaults, contextName: 'staging' });
  for (const { command } of messages) {
    if (command?.target === 'examined') {
      assert.match(renderText(command, findFlagsIn({})), / --context=staging\b/u);
    }
  }
  // `--context` would ignore the variable.
  assert.equal(
    renderText(onExamined('status'), findFlagsIn({ ETCDCTL_PASSWORD: 'secret' })),
    'etcdscope status --endpoints=staging:2379',
  );
  // root does not have the context.
  assert.equal(
    renderText(onExamined('repair'), { ...findFlagsIn({}), programAsRoot: 'sudo etcdscope' }),
    'sudo etcdscope repair --endpoints=staging:2379',
  );
});

test('a repeated command line has the variables and each flag, and no password', () => {
  const flags = new Map<FlagName, string | boolean>([
    ['user', 'app:se:cret'],
    ['password', 'secret'],
    ['since', '5m'],
    ['hex', false],
    ['write-out', 'json'],
  ]);
  const line = { command: { name: 'watch' }, operands: ['-key'], flags };
  assert.equal(
    repeatCommandLine({ rev: '7', since: undefined }, { ETCDCTL_ENDPOINTS: 'staging:2379' }, line),
    'etcdscope watch --rev=7 --write-out=json --endpoints=staging:2379 --user=app -- -key',
  );
});

test('a command about a file reads that file if it can, and never goes to the default address', async () => {
  for (const { name, load } of commandEntries) {
    const { flags, actionSummaries = { '': '' } } = await load();
    const file = name === 'put' ? undefined : flags.find((flag) => flag.name === 'file');
    for (const action of Object.keys(actionSummaries)) {
      const readsFile = file !== undefined && file.actions?.includes(action) !== false;
      assert.match(
        renderText(onExamined(name, action), fileSession),
        readsFile ? / --file=old\.db/u : / --endpoints=URL/u,
      );
    }
  }
});

const unrendered = message`run ${onExamined('triage')}`;
// @ts-expect-error The JSON printer takes only rendered text.
unrendered satisfies Json;
// @ts-expect-error So does the audit log.
unrendered satisfies AuditEntry['details'][string];

/** Flags that a sentence clearly gives to another program or command, by the end of the file's path. */
const foreignFlags: Readonly<Record<string, RegExp>> = {
  'authorization/identity.ts': /--as$/u,
  'kinds/kops.ts': /--cloudonly/u,
  'procedures/rancher.ts': /--etcd-s3/u,
  'undelete/apply-file.ts': /--force-conflicts/u,
  'txn-text/read-txn.ts': /--max-old-space-size/u,
  'rescue/local-member.ts': /--wal-dir/u,
  'rescue/rejoin-plan.ts': /--initial-cluster/u,
  'rescue/uploaded-backup.ts': /--cluster-reset|--etcd-s3/u,
  'repair/command.ts': /--data-dir/u,
  'repair/undo.ts': /--backup$/u,
  'remedies/space.ts': /--auto-compaction/u,
  'remedies/changes.ts': /--force-new-cluster/u,
  'moves/sed-steps.ts': /--ignore-not-found/u,
  'plans/membership-plan.ts': /--wait|-peer-urls/u,
  'plans/reclaim-plan.ts': /--bypass-kubernetes/u,
};

const findOwnFlags = (file: string, text: string): readonly string[] =>
  findFlags(text).filter((flag) => !foreignFlags[file.split('/').slice(-2).join('/')]?.test(flag));

test('each flag that a message asks for belongs to a command', async () => {
  const known = (
    await Promise.all([{ name: '' }, ...commandEntries].map(({ name }) => listKnownFlags(name)))
  ).flat();
  // Findings also ask for the flags of etcd and Kubernetes.
  const wrong = messages
    .filter(({ file }) => !file.startsWith('source/triage/'))
    .flatMap(({ file, text }) =>
      findOwnFlags(file, text.match(/\b(?:add|give|use|pass|raise) --\S+/giu)?.join(' ') ?? '').flatMap(
        (flag) => (known.includes(flag) ? [] : `${file}: ${flag}`),
      ),
    );
  assert.deepEqual(wrong, []);
});

/** The files of plans that several commands show. The first match counts. */
const sharedPlans: readonly (readonly [files: RegExp, commands: readonly string[]])[] = [
  [/^source\/actions\/rescue\/.*rejoin/u, ['rejoin', 'repair']],
  [/^source\/actions\/rescue\//u, ['rescue', 'repair']],
  [/^source\/etcd\/snapshots\/snapshot-file/u, ['rescue', 'repair', 'snapshot']],
  [/^source\/local\/salvage\/text/u, ['rescue', 'repair', 'open']],
  [/^source\/actions\/plans\/reclaim-/u, ['reclaim', 'repair']],
  [/^source\/actions\/plans\/disarm-/u, ['disarm', 'repair']],
  [/^source\/actions\/plans\/(?:membership-|member-change|await-member)/u, ['member', 'repair']],
  [/^source\/actions\/plans\/effects\/host\//u, ['rescue', 'rejoin', 'repair']],
  [/^source\/(?:actions|commands\/change)\/repair\//u, ['repair']],
];

test('a flag that stands alone in a plan works with each command that shows the plan', async () => {
  const wrong: string[] = [];
  for (const { file, text } of messages) {
    const flags = findOwnFlags(file, text.replace(printedCommand, ''));
    const named = / to the (\w+(?: or \w+)?) command/u.exec(text)?.[1]?.split(' or ');
    for (const name of named ?? sharedPlans.find(([files]) => files.test(file))?.[1] ?? []) {
      const known = await listKnownFlags(name);
      wrong.push(
        ...flags.flatMap((flag) => (known.includes(flag) ? [] : `${file}: ${name} lacks ${flag}: ${text}`)),
      );
    }
  }
  assert.deepEqual(
    sharedPlans.filter(([files]) => !sources.some((file) => files.test(file))),
    [],
  );
  assert.deepEqual(wrong, []);
});
