import { ExpectedError } from '../../shared/expected-error.js';

/** A member of the cluster. `name` and `clientUrls` are empty until it has started once. */
export interface ClusterMember {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** A member in the `members` bucket or in a configuration entry is invalid. */
export class MalformedMemberError extends ExpectedError {
  override readonly name = 'MalformedMemberError';
}

/**
 * Encodes a member as etcd's JSON, for the `members` bucket and for configuration entries. The id is a 64-bit
 * number, which JSON.stringify cannot write. Empty attributes are left out.
 */
export function encodeMemberJson(member: ClusterMember): string {
  const attributes = {
    peerURLs: member.peerUrls,
    ...(member.isLearner ? { isLearner: true } : {}),
    ...(member.name === '' ? {} : { name: member.name }),
    ...(member.clientUrls.length === 0 ? {} : { clientURLs: member.clientUrls }),
  };
  return `{"id":${member.id},${JSON.stringify(attributes).slice(1)}`;
}

/** @throws MalformedMemberError */
export function decodeMemberJson(text: string): ClusterMember {
  const fields = parseObject(text.replace(/"id":\s*(\d+)/, '"id":"$1"'));
  const id = fields['id'];
  if (typeof id !== 'string' || !/^\d+$/.test(id)) {
    throw new MalformedMemberError(`a member has no id: ${text}`);
  }
  return {
    id: BigInt(id),
    name: typeof fields['name'] === 'string' ? fields['name'] : '',
    peerUrls: parseStrings(fields['peerURLs']),
    clientUrls: parseStrings(fields['clientURLs']),
    isLearner: fields['isLearner'] === true,
  };
}

/** Returns whether the context of a configuration entry asks to make a learner a voter. */
export function isPromotion(text: string): boolean {
  return parseObject(text)['isPromote'] === true;
}

function parseObject(text: string): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new MalformedMemberError(`a member is not JSON: ${text}`);
  }
  if (typeof value !== 'object' || value === null) {
    throw new MalformedMemberError(`a member is not a JSON object: ${text}`);
  }
  return { ...value };
}

function parseStrings(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((item): item is string => typeof item === 'string') : [];
}
