import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { fromBytes } from '../../../../source/base/bytes/byte-string.js';
import { findCommand } from '../../../../source/commands/registry.js';
import { connectionFlags } from '../../../../source/etcd/connect/flags.js';
import { handleKey } from '../../../../source/inspector/app/input/keyboard.js';
import { commands } from '../../../../source/inspector/app/input/palette/commands.js';
import { parseArguments } from '../../../../source/inspector/app/input/palette/parse-arguments.js';
import { type AppState, reduceApp } from '../../../../source/inspector/app/reduce.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { withScreen } from '../../../support/inspector/harness.js';
import { objectsCluster } from '../objects/objects-cluster.js';
import { captureState } from './sessions.js';

const createNamespace = (name: string) => ({
  [`/registry/namespaces/${name}`]: JSON.stringify({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name },
  }),
});

let kubernetes: AppState;
let plain: AppState;

before(async () => {
  const keys = { ...objectsCluster.keys, ...createNamespace('ingress'), 'jobs/1': 'queued' };
  kubernetes = await captureState(keys as Record<string, string>, { writable: true }, ':pods\r', '1');
  plain = await captureState({ '/apisix/routes/1': '{}' }, { writable: true });
});

/** Returns the events and intents of a typed line, with their keys as text, and the state after them. */
function enter(line: string, session = kubernetes) {
  const typed = reduceApp(session, { to: 'ui', event: { type: 'palette-typed', text: line } }).state;
  const events = handleKey(typed, { name: 'return', text: '' });
  const steps = [];
  let state = typed;
  for (const event of events) {
    const next = reduceApp(state, event);
    steps.push(
      ...(event.event.type === 'intents-sent' ? event.event.intents : [event.event]),
      ...next.effects.map(({ effect }) => effect),
    );
    state = next.state;
  }
  const asText = (_: string, value: unknown) => {
    if (value instanceof Set) {
      return [...value].map(String);
    }
    return typeof value === 'bigint' ? String(value) : value;
  };
  const requests = steps.map((step) =>
    'prefix' in step && step.prefix instanceof Uint8Array
      ? { ...step, prefix: fromBytes(step.prefix) }
      : step,
  );
  return {
    state,
    requests: requests.map((each) => JSON.parse(JSON.stringify(each, asText))) as { type: string }[],
  };
}

const tail = (namespaces: string[], filter = '', onlyUnhealthy = false) => ({
  type: 'tail-pods',
  namespaces,
  filter,
  onlyUnhealthy,
});
const watch = (prefix: string) => ({ type: 'watch-prefix', prefix });
const filter = (text: string) => ({ type: 'filter-typed', text });
const since = (text: string) => ({ type: 'moment-wanted', text, use: 'log' });
const table = (argument: string, text = '', more = {}) => ({
  type: 'objects-wanted',
  target: { argument, ...more },
  rows: { filter: text },
});
const answer = (text: string) => ({ type: 'text-typed', text });
const search = (text: string) => ({ type: 'search-typed', text });

describe('a command takes the arguments of the command line', () => {
  for (const [line, ...expected] of [
    ['tail', tail([])],
    ['tail pods', tail([])],
    ['tail po -A', tail([])],
    ['tail shop', tail(['shop'])],
    ['tail ingress', tail(['ingress'])],
    ['tail shop,monitoring', tail(['shop', 'monitoring'])],
    ['tail -n a,b', tail(['a', 'b'])],
    ['tail -n a --namespace=b', tail(['a', 'b'])],
    ['tail pods -nshop', tail(['shop'])],
    ['tail pods web db -n shop', tail(['shop'], 'web|db')],
    ['tail deploy/web -n shop', tail(['shop'], 'web')],
    ['tail pods -l app=web --unhealthy', tail([], '-l app=web', true)],
    ['tail pods -l zone in (a, b) --exclude x,y', tail([], '!x !y -l zone in (a, b)')],
    ['tail pods --since 10m', tail([]), since('10m')],
    ['tail pods --log -n shop', watch(''), filter('kind:pods ns:shop')],
    ['tail nodes', watch(''), filter('kind:nodes')],
    ['tail /registry/', watch('/registry/')],
    ['tail --prefix pods', watch('pods')],
    ['watch pods -n shop', tail(['shop'])],
    ['watch jobs', watch('jobs')],
    ['watch /apisix/ --rev 10', watch('/apisix/'), since('10')],
    ['watch --since -100', since('-100')],
    ['watch --prefix /x', watch('/x')],
    ['watch /x --type delete --filter "a|b !c"', watch('/x'), filter('type:delete a|b !c')],
    ['watch /my  keys/', watch('/my  keys/')],
    ["watch /it's", watch("/it's")],
    [String.raw`watch /a\x00`, watch('/a\0')],
    ['watch -dash', watch('-dash')],
    ['watch -new/', watch('-new/')],
    ['watch -- --x', watch('--x')],
    ['watch "-n"', watch('-n')],
    [
      'top /registry/ --by writer --sort bytes',
      watch('/registry/'),
      { type: 'top-opened', by: 'writer', sortBy: 'bytes' },
    ],
    ['pods -n shop', table('shop')],
    ['pods shop,monitoring', table('shop,monitoring')],
    ['pods -A', table('', '', { namespaces: [] })],
    ['pods web -n shop -l app=web', table('shop', 'web -l app=web')],
    ['pods shop !web', table('shop', '!web')],
    ['pods /-web --x', table('', '-web --x')],
    [
      'pods --unhealthy --at 10m',
      { type: 'objects-wanted', rows: { onlyUnhealthy: true } },
      { type: 'moment-wanted', use: 'past' },
    ],
    ['nodes node-a', table('node-a')],
    ['search two words -not', search('two words -not')],
    ['search --exact web /config/', search('web'), { type: 'search-widened', prefix: '/config/' }],
    ['search --value "a b"', { type: 'search-switched' }, search('a b')],
    ['damaged /registry/pods/', { type: 'search-widened', findsDamage: true, prefix: '/registry/pods/' }],
    ['du --by kind', { type: 'usage-wanted', argument: 'kind' }],
    ['export my log.jsonl', { type: 'export-asked', file: 'my log.jsonl' }],
    [
      'export /config/ out.json',
      { type: 'change-keys', action: 'export', key: '/config/' },
      answer('out.json'),
    ],
    ['ctx use prod', { type: 'clusters-wanted', name: 'prod' }],
    ['compact keep 10,000', { type: 'plan-compact', target: { kind: 'keep', revisions: 10_000 } }],
    ['compact --keep 1h', { type: 'plan-compact', target: { kind: 'keep-time', ageMs: 3_600_000 } }],
    ['reclaim --snapshot a.db', { type: 'plan-reclaim', snapshotFile: 'a.db' }],
    ['reclaim --no-snapshot', answer('none')],
    ['disarm corrupt', { type: 'plan-disarm', alarm: 'CORRUPT' }],
    ['check-perf --load m --duration 30s', { type: 'plan-load', options: { load: 'm', durationMs: 30_000 } }],
    ['snapshot save a.db', { type: 'plan-snapshot', file: 'a.db' }],
    ['history /motd', { type: 'show-key', opens: 'versions' }],
    ['tree /config/', { type: 'reveal-key' }],
    [
      'rename /a "/b c"',
      { type: 'change-keys', action: 'rename', key: '/a', isPrefix: false },
      answer('/b c'),
    ],
    ['delete /a/ --prefix', { type: 'change-keys', action: 'delete', key: '/a/', isPrefix: true }],
    [
      'undelete /a/ --prefix --rev 7',
      { type: 'undelete-wanted', key: '/a/', isDirectory: true, revision: 7 },
    ],
    ['describe node node-a', { type: 'description-wanted', key: '/registry/minions/node-a' }],
    ['logs web-1 -n shop', { type: 'pod-logs-wanted', key: '/registry/pods/shop/web-1' }],
  ] as const) {
    test(`:${line}`, () => {
      const { state, requests } = enter(line);
      assert.equal(state.ui.palette?.problem, undefined);
      for (const wanted of expected) {
        const found = requests.find(({ type }) => type === wanted.type);
        assert.partialDeepStrictEqual(found, wanted);
        if (wanted.type === 'tail-pods') {
          assert.deepEqual(found, wanted);
        }
      }
    });
  }

  test('a namespace or a kind that does not exist is named', () => {
    const warn = (line: string) => enter(line).state.ui.toast?.text;
    assert.equal(warn('tail -n ingres'), 'There is no namespace ingres. Did you mean ingress?');
    assert.match(warn('watch -n nowhere') ?? '', /no namespace nowhere/u);
    assert.equal(
      warn('watch --kind po,deploymnts'),
      'There is no kind deploymnts. Did you mean deployments?',
    );
    assert.equal(warn('tail ingress'), undefined);
  });

  test(':defrag plans for the named members only', () => {
    const ids = kubernetes.actions.evidence?.members.slice(1).map(({ id }) => String(id));
    const plan = enter('defrag m2 m3').requests.find(({ type }) => type === 'plan-defragment');
    assert.deepEqual((plan as { members?: unknown }).members, ids);
  });

  test(':tail follows a prefix without Kubernetes, and says that it has no pods', () => {
    assert.partialDeepStrictEqual(enter('tail /apisix/', plain).requests, [watch('/apisix/')]);
    assert.partialDeepStrictEqual(enter('watch pods', plain).requests, [watch('pods')]);
    assert.match(enter('tail pods', plain).state.ui.palette?.problem ?? '', /No Kubernetes.*:watch PREFIX/u);
  });
});

describe('wrong arguments open nothing', () => {
  for (const [line, problem] of [
    ['tail pods --namspace shop', /^Unknown flag --namspace\. Did you mean --namespace\?/u],
    ['tail -namespace shop', /^Unknown flag -namespace\. Did you mean --namespace\?/u],
    ['tail -x', /^Unknown flag -x\./u],
    ['watch /a --bogus', /^Unknown flag --bogus\./u],
    ['watch /a -rev 10', /^Unknown flag -rev\. Did you mean --rev\?/u],
    ['pods -o wide', /^-o is a flag of the command line, and has no meaning here/u],
    ['watch /a --endpoints x', /^--endpoints is a flag of the command line.*:ctx/u],
    ['compact 5 --yes', /^--yes is a flag of the command line.*always asks/u],
    ['tail pods -n', /^--namespace needs a value/u],
    ['tail pods -n -A', /^--namespace needs a value/u],
    ['tail pods -n shop -A', /only one of --namespace and --all-namespaces/u],
    ['tail Shop', /Shop is not a namespace/u],
    ['pods SHOP', /SHOP is not a namespace/u],
    ['pods -l a=(', /^Invalid filter/u],
    ['nodes -n shop', /no namespaces/u],
    ['watch --rev ten', /--rev takes a revision/u],
    ['watch --since whenever', /neither a revision nor a time/u],
    ['watch --type gone', /^Invalid filter: type must be/u],
    ['watch /a /b', /no range/u],
    ['top --by colour', /--by cannot be colour/u],
    ['defrag m9', /No member is called m9\. The members are m1, m2, m3/u],
    ['reclaim now', /no argument such as now/u],
    ['snapshot restore a.db', /only saves/u],
    ['delete --prefix', /Type a key/u],
    ['triage --json', /takes no argument: --json/u],
  ] as const) {
    test(`:${line}`, () => {
      const { state, requests } = enter(line);
      assert.match(state.ui.palette?.problem ?? '', problem);
      assert.deepEqual(
        requests.map(({ type }) => type),
        ['palette-refused'],
      );
    });
  }

  test('the palette shows the whole problem and the accepted form at 80×24', () =>
    withScreen({ client: new FakeClient(objectsCluster).up() }, async (screen) => {
      await screen.type(':tail pods --max-events 3\r');
      assert.match(screen.frame, /--max-events is a flag of the command line, and has no meaning here\./u);
      assert.match(screen.frame, /Usage: :tail \[NAMESPACE.*\[-n NAME\[,NAME\]\].*\[--prev-kv\]/su);
      await screen.press('backspace');
      assert.doesNotMatch(screen.frame, /Usage/u);
    }));
});

describe('the palette and the command line agree', () => {
  const syntaxes = new Map(
    commands.flatMap(({ name, syntax }) => (syntax === undefined ? [] : [[syntax, name]])),
  );

  async function listTwinFlags(twins: readonly string[]) {
    const lists = await Promise.all(
      twins.map(async (twin) => {
        const [name = '', action = ''] = twin.split(' ');
        const { flags } = (await findCommand(name)?.load()) ?? assert.fail(`no command ${twin}`);
        return flags.filter(({ actions }) => action === '' || (actions?.includes(action) ?? true));
      }),
    );
    return lists.flat();
  }

  test('on the name, the letter and the kind of each flag that both take', async () => {
    for (const [{ twins, flags }, command] of syntaxes) {
      const specs = await listTwinFlags(twins);
      for (const { name, short, value, choices } of flags) {
        const spec = specs.find((each) => each.name === name) ?? assert.fail(`:${command} --${name}`);
        assert.deepEqual(
          [short, value === undefined],
          [spec.short, spec.type === 'boolean'],
          `:${command} --${name}`,
        );
        assert.deepEqual(choices?.toSorted(), spec.choices?.toSorted(), `:${command} --${name}`);
      }
    }
  });

  test('so that no flag of a twin is unknown', async () => {
    for (const [syntax, command] of syntaxes) {
      const specs = [...(await listTwinFlags(syntax.twins)), ...connectionFlags];
      const spellings = specs.flatMap((spec) => [
        `--${spec.name}`,
        ...('short' in spec ? [`-${spec.short}`] : []),
      ]);
      for (const flag of spellings) {
        try {
          parseArguments(flag, syntax);
        } catch (error) {
          assert.match(String(error), /needs a value|no meaning here/u, `:${command} ${flag}`);
        }
      }
    }
  });

  test('on the actions that must not be taken for a file or a context', async () => {
    for (const [name, taken] of [
      ['snapshot', ['save']],
      ['context', ['list', 'use']],
    ] as const) {
      const { operands } = (await findCommand(name)?.load()) ?? assert.fail();
      const others = (operands.match(/[a-z]+/gu) ?? []).filter(
        (action) => !taken.some((each) => each === action),
      );
      assert.notDeepEqual(others, []);
      for (const action of others) {
        assert.match(
          enter(`${name} ${action} x`).state.ui.palette?.problem ?? '',
          /on the command line/u,
          action,
        );
      }
    }
  });

  test('on the commands that both have', () => {
    // These do something else than their namesakes, or only show a pane.
    const withoutArguments = ['compare', 'copy', 'decode', 'members', 'recover', 'session', 'triage'];
    const lacking = commands.filter(
      ({ name, aliases = [], syntax }) => syntax === undefined && [name, ...aliases].some(findCommand),
    );
    assert.deepEqual(lacking.map(({ name }) => name).toSorted(), withoutArguments);
  });
});
