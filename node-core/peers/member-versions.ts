/** A member's response to `/version`. */
export interface MemberVersions {
  /** The version of the member, such as `3.6.16`. */
  readonly server: string | undefined;
  /** The version of its cluster, such as `3.6.0`. Undefined while the cluster has none. */
  readonly cluster: string | undefined;
}

/** `not_decided` and other texts are not versions. */
const versionPattern = /^\d[\w.+-]*$/;

/** @throws SyntaxError for a response that is not JSON */
export function parseMemberVersions(response: Uint8Array): MemberVersions {
  const fields: unknown = JSON.parse(Buffer.from(response).toString());
  const { etcdserver, etcdcluster } = Object(fields) as Readonly<Record<string, unknown>>;
  const check = (value: unknown) =>
    typeof value === 'string' && versionPattern.test(value) ? value : undefined;
  return { server: check(etcdserver), cluster: check(etcdcluster) };
}
