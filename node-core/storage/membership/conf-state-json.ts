import { ConfState } from '../../../proto/generated/raftpb.js';
import { ExpectedError } from '../../shared/expected-error.js';

/** The `confState` in the `meta` bucket is invalid. */
export class MalformedConfStateError extends ExpectedError {
  override readonly name = 'MalformedConfStateError';
}

const idLists = [
  ['voters', 'voters'],
  ['learners', 'learners'],
  ['votersOutgoing', 'voters_outgoing'],
  ['learnersNext', 'learners_next'],
] as const;

/** Encodes a Raft configuration as etcd's JSON. Ids are 64-bit numbers, and empty lists are left out. */
export function encodeConfStateJson(state: ConfState): string {
  const lists = idLists
    .filter(([field]) => state[field].length > 0)
    .map(([field, name]) => `"${name}":[${state[field].join(',')}]`);
  return `{${[...lists, `"auto_leave":${state.autoLeave}`].join(',')}}`;
}

/** @throws MalformedConfStateError */
export function decodeConfStateJson(text: string): ConfState {
  const quoted = text.replace(/\d+/g, '"$&"');
  let fields: unknown;
  try {
    fields = JSON.parse(quoted);
  } catch {
    throw new MalformedConfStateError(`the stored Raft configuration is not JSON: ${text}`);
  }
  const parseIds = (name: string): bigint[] => {
    const list: unknown =
      fields !== null && typeof fields === 'object' ? Reflect.get(fields, name) : undefined;
    return Array.isArray(list) ? list.map((id) => BigInt(String(id))) : [];
  };
  return ConfState.create({
    voters: parseIds('voters'),
    learners: parseIds('learners'),
    votersOutgoing: parseIds('voters_outgoing'),
    learnersNext: parseIds('learners_next'),
    autoLeave: /"auto_leave":\s*true/.test(text),
  });
}
