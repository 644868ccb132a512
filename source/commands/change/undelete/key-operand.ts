import type { UndeleteTarget } from '../../../actions/undelete/target.js';
import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import type { Invocation } from '../../shared/command.js';
import type { ConnectionTarget } from '../../shared/connection.js';
import { parseKeyOperand } from '../../shared/key-range.js';
import { explainWrongPath } from '../../shared/no-keys.js';

export interface UndeleteInvocation extends Invocation {
  /** Set if the operand is kubectl's name of an object. */
  readonly findKey?: (client: EtcdClient, target: ConnectionTarget) => Promise<ByteString>;
}

const toOperand = (key: ByteString): string => Buffer.from(toBytes(key)).toString();

/** Returns the operands for a printed `undelete`, which does not know kubectl's names. */
export const listKeyOperands = (
  { operands, findKey }: UndeleteInvocation,
  searched: UndeleteTarget | undefined,
): readonly string[] =>
  findKey !== undefined && searched?.kind === 'key' ? [toOperand(searched.key)] : operands;

/** Replaces the name of an object by its key. For a key with a wrong path, it suggests the right path. */
export async function resolveKeyOperand(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: UndeleteInvocation,
): Promise<Invocation> {
  const { operands, flags, findKey } = invocation;
  if (findKey !== undefined) {
    return { ...invocation, operands: [toOperand(await findKey(client, target))] };
  }
  const key = parseKeyOperand(operands[0] ?? '', flags.has('hex'));
  const isSingle = !flags.has('prefix');
  const forKind = isSingle ? ['kube', 'undelete', ...operands] : undefined;
  await explainWrongPath(client, target, { key, isSingle, forKind }, invocation);
  return invocation;
}
