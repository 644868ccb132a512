/** Looks up the names of contexts and members. Only their completion loads the code that connects. */

import { Readable, Writable } from 'node:stream';
import type { Member } from '../../../../proto/generated/etcdserverpb.js';
import { userHome } from '../../../base/files/user-home.js';
import { hexId } from '../../../base/text/quantities.js';
import { contextsPath, readContexts } from '../../../etcd/connect/contexts/contexts-file.js';
import { observe } from '../../../host/observe.js';
import { scaleTimeout } from '../../../host/probe-budget.js';
import type { CommandIo, FlagValues } from '../../shared/command.js';
import { withClient } from '../../shared/connection.js';
import type { Suggestion } from './complete.js';

/** Longest wait for the cluster at a Tab. */
const clusterTimeoutMs = 1_500;

/** Names that a shell and a terminal take as plain text. A member's name can be any text. */
const plainWord = /^[\w.@%+][\w.@%+:/-]*$/u;

export async function listContexts({ env }: CommandIo): Promise<readonly Suggestion[]> {
  const { contexts } = await readContexts(contextsPath(env, userHome()));
  return [...contexts].map(([name, { values }]) => ({ word: name, meaning: values.get('endpoints') ?? '' }));
}

export async function listMembers(typed: FlagValues, io: CommandIo): Promise<readonly Suggestion[]> {
  const members = await observe('listing the members', requestMembers(typed, io), clusterTimeoutMs);
  return members.known ? members.value : [];
}

/** Lists the members without printing anything, and without asking for a password. */
async function requestMembers(typed: FlagValues, io: CommandIo): Promise<readonly Suggestion[]> {
  const timeout = `${scaleTimeout(clusterTimeoutMs)}ms`;
  const flags = new Map<string, string | boolean>([
    ['dial-timeout', timeout],
    ['command-timeout', timeout],
    ...[...typed].map(expandHome),
  ]);
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  const invocation = {
    operands: [],
    flags,
    rest: [],
    io: { ...io, stdin: Readable.from([]), stdout: silent, stderr: silent },
  };
  const { members } = await withClient(invocation, (client) =>
    client.cluster.memberList({ linearizable: false }),
  );
  return members.map(suggestMember);
}

/** Suggests the id of a member when its name is not plain text. */
export function suggestMember({ id, name }: Pick<Member, 'id' | 'name'>): Suggestion {
  return plainWord.test(name) ? { word: name, meaning: hexId(id) } : { word: hexId(id), meaning: '' };
}

/** Expands `~/`, because the typed line has not been through a shell. */
function expandHome([name, value]: readonly [string, string | boolean]): [string, string | boolean] {
  return [name, typeof value === 'string' ? value.replace(/^~(?=\/)/u, userHome()) : value];
}
