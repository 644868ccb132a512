import assert from 'node:assert/strict';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import type { TestContext } from 'node:test';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { parseArguments } from '../../../source/commands/parse.js';
import { findCommand } from '../../../source/commands/registry.js';
import { connectionFlags } from '../../../source/commands/shared/connection-flags.js';
import { prefixRange } from '../../../source/commands/shared/key-range.js';
import type { ConnectOptions } from '../../../source/etcd/connect/options.js';
import { bytes, connect, text } from '../etcd/connect.js';
import { startNodeCluster } from '../etcd/node-cluster.js';
import { temporaryDirectory } from '../node-core/temporary-backend.js';
import { longTimeoutVariablesFor } from '../timeouts.js';
import { test } from '../untimed-test.js';

interface Script {
  /** The name of the state directory, which has the audit log. */
  readonly home?: string;
  /** Runs while the command waits for its confirmation. */
  readonly atPrompt?: () => Promise<unknown>;
  readonly declines?: boolean;
}

export type UndoStage = ReturnType<typeof openUndoStage>;

/** An operator who types commands in this process, and another client. */
export function openUndoStage(t: TestContext, endpoint: string, user?: ConnectOptions['user']) {
  const client = connect(t, { endpoints: [endpoint], user });
  const directory = temporaryDirectory(t);
  /** Returns all output, with the error at its end. */
  const run = async (line: string, { home = 'home', atPrompt, declines }: Script = {}): Promise<string> => {
    const [name = '', ...rest] = line.split(' ');
    const command = (await findCommand(name)?.load()) ?? assert.fail(line);
    const [stdin, stdout] = [Object.assign(new PassThrough(), { isTTY: true }), new PassThrough()];
    let said = '';
    stdout.setEncoding('utf8').on('data', async (chunk: string) => {
      said += chunk;
      const [, answer] = /Type (\S+) to confirm/u.exec(chunk) ?? [];
      if (answer !== undefined) {
        await atPrompt?.();
        stdin.write(`${declines ? 'no' : answer}\n`);
      }
    });
    const words = [...rest, `--endpoints=${endpoint}`];
    const parsed = parseArguments(words, [...command.flags, ...connectionFlags], command);
    const env = { ...longTimeoutVariablesFor(name), XDG_STATE_HOME: join(directory, home) };
    const io = { stdin, stdout, stderr: stdout, env, signal: t.signal, now: Date.now };
    return command.run({ ...parsed, rest, io }).then(
      () => said,
      (error: unknown) => (error instanceof ExpectedError ? said + error.message : Promise.reject(error)),
    );
  };
  return {
    client,
    directory,
    run,
    /** Returns the printed undo. */
    change: async (line: string, script?: Script): Promise<string> => {
      const said = await run(line, script);
      return findUndo(said) ?? assert.fail(said);
    },
    put: async (key: string, value: string): Promise<number> =>
      (await client.kv.put({ key: bytes(key), value: bytes(value) })).header?.revision ?? 0,
    remove: (key: string) => client.kv.deleteRange({ key: bytes(key) }),
    read: async (prefix: string): Promise<Record<string, string>> => {
      const { kvs } = await client.kv.range(prefixRange(bytes(prefix)));
      return Object.fromEntries(kvs.map(({ key, value }) => [text(key), text(value)]));
    },
  };
}

/** The cases share one server, and run in their order. */
export function testOnBundledServer(
  name: string,
  cases: Readonly<Record<string, (stage: UndoStage) => Promise<void>>>,
): void {
  test(name, async (t) => {
    const cluster = await startNodeCluster(1);
    t.after(cluster.stop);
    for (const [title, play] of Object.entries(cases)) {
      await t.test(title, (each) => play(openUndoStage(each, `http://${cluster.members[0]?.address}`)));
    }
  });
}

export const listUndos = (said: string): readonly string[] =>
  Array.from(said.matchAll(/^ {4}etcdscope (undo .*?) --endpoints=/gmu), ([, line = '']) => line);

export const findUndo = (said: string): string | undefined => listUndos(said)[0];
