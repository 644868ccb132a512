import { shellWord } from '../../../node-core/shared/shell-word.js';
import { safeText } from '../../base/text/safe-text.js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import { type HostEtcd, hiddenSetting } from './installation.js';

/** The settings with which a member has to be started, derived from the settings of another member. */

/** Names of etcd's flags, without dashes, with their values. */
export type Setting = readonly [name: string, value: string];

export interface MemberAddress {
  readonly name: string;
  /** The URLs that the member advertises to the other members. */
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** The quota that running members report, or -1 for none. Undefined for etcd's default, and when it is not known. */
  readonly quotaBytes?: number | undefined;
}

/**
 * Returns the settings for a member: its own name and URLs, and the remaining settings of the member `like`.
 * Without `like`, the paths of certificates are `placeholder`s.
 */
export function listSettings(
  { name, peerUrls, clientUrls, quotaBytes }: MemberAddress,
  like: HostEtcd | undefined,
): readonly Setting[] {
  const known = like?.settings ?? new Map<string, string>();
  const hidden = listHiddenSettings(like);
  const shared = [...known].filter(([flag]) => !ownFlags.test(flag) && !hidden.includes(flag));
  const own = ['data-dir', 'wal-dir'].flatMap((flag) => {
    const value = known.get(flag);
    return value === undefined ? [] : [[flag, value] as const];
  });
  const rename = createRenaming(like?.name, name);
  return [
    ['name', name],
    ...own.map(([flag, value]) => [flag, rename(value)] as const),
    ['initial-advertise-peer-urls', peerUrls.join()],
    ['listen-peer-urls', listenOn(peerUrls).join()],
    ['advertise-client-urls', clientUrls.join()],
    ['listen-client-urls', [...listenOn(clientUrls), ...listLoopbackUrls(clientUrls, known)].join()],
    ...shared.map(([flag, value]) => [flag, /^\d+$/u.test(value) ? value : rename(value)] as const),
    ...(quotaBytes === undefined || known.has('quota-backend-bytes')
      ? []
      : [['quota-backend-bytes', String(quotaBytes)] as const]),
    ...listMissingCertificates(peerUrls, 'peer-', known),
    ...listMissingCertificates(clientUrls, '', known),
  ];
}

/** Flags that the operator has to set as on the other members, because their values may be secrets. */
export function listHiddenSettings(like: HostEtcd | undefined): readonly string[] {
  return [...(like?.settings ?? [])]
    .filter(([flag, value]) => value === hiddenSetting || (flag === 'auth-token' && value !== 'simple'))
    .map(([flag]) => flag)
    .filter((flag) => !ownFlags.test(flag));
}

/** Flags that differ from member to member, or count only once. */
const ownFlags =
  /^(?:name|data-dir|wal-dir|config-file|initial-.*|discovery.*|force-new-cluster.*|(?:listen|advertise)-.*urls)$/u;

/** The start of a path that the operator has to replace. */
export const placeholder = '/PATH/TO/';

function listMissingCertificates(
  urls: readonly string[],
  prefix: 'peer-' | '',
  known: ReadonlyMap<string, string>,
): readonly Setting[] {
  const isSecure = urls.some((url) => /^https:/iu.test(url));
  if (!isSecure || known.has(`${prefix}cert-file`) || known.get(`${prefix}auto-tls`) === 'true') {
    return [];
  }
  const file = (name: string): string => `${placeholder}${prefix}${name}`;
  return [
    [`${prefix}cert-file`, file('server.crt')],
    [`${prefix}key-file`, file('server.key')],
    [`${prefix}trusted-ca-file`, file('ca.crt')],
  ];
}

/** Names that are also usual parts of paths, where they do not mean the member. */
const usualWords = new Set(['etcd', 'default', 'member', 'server', 'node', 'data', 'peer', 'client']);

/** Replaces the name of a member in paths such as `/var/lib/etcd/m1` and `/etc/ssl/member-m1.pem`. */
function createRenaming(from: string | undefined, to: string): (value: string) => string {
  if (from === undefined || from === to || usualWords.has(from)) {
    return (value) => value;
  }
  const name = new RegExp(`(?<!\\w)${RegExp.escape(from)}(?!\\w)`, 'gu');
  return (value) => value.replaceAll(name, () => to);
}

/** The parts of an etcd URL, which always has a port. */
function splitUrl(url: string): { readonly scheme: string; readonly host: string; readonly port: string } {
  const [, scheme = '', host = '', port = ''] = /^(\w+):\/\/(.+):(\d+)/u.exec(url) ?? [];
  return { scheme, host, port };
}

const isAddress = (host: string): boolean => /^(?:[\d.]+|\[.*\]|localhost)$/u.test(host);

/** etcd listens only on IP addresses, so a URL with a host name becomes a URL for all addresses. */
function listenOn(urls: readonly string[]): readonly string[] {
  return urls.map((url) => {
    const { scheme, host, port } = splitUrl(url);
    return isAddress(host) ? url : `${scheme}://0.0.0.0:${port}`;
  });
}

/** Adds the loopback URLs of the known member, which may be in clear text, so that tools on the host find the member. */
function listLoopbackUrls(
  [first = '']: readonly string[],
  known: ReadonlyMap<string, string>,
): readonly string[] {
  const { scheme, host, port } = splitUrl(first);
  const knownPort = splitUrl(known.get('advertise-client-urls')?.split(',')[0] ?? '').port;
  const urls = (known.get('listen-client-urls') ?? '')
    .split(',')
    .map((url) => url.trim())
    .filter(isLoopbackUrl)
    .map((url) => (splitUrl(url).port === knownPort ? url.replace(/\d+$/u, port) : url));
  // A listener on all addresses has taken its port on the loopback, too.
  return (urls.length > 0 ? urls : [`${scheme}://127.0.0.1:${port}`]).filter(
    (url) => !isLoopbackUrl(first) && (isAddress(host) || splitUrl(url).port !== port),
  );
}

/** A line and its ` \\` fit a terminal of 80 columns. */
const lineLength = 76;

export const formatEtcdCommand = (settings: readonly Setting[]): readonly string[] =>
  formatCommand('etcd', settings);

/**
 * Writes a command with its flags for a shell. Its lines are short enough for a terminal, so that they can be
 * copied from it unchanged. A flag without a value is set to true.
 */
export function formatCommand(
  command: string,
  flags: readonly (readonly [name: string, value: string | undefined])[],
): readonly string[] {
  const words = flags.flatMap(([name, value]) => {
    const word = value === undefined ? `  --${name}` : `  --${name}=${shellWord(safeText(value))}`;
    return word.length <= lineLength || word.includes("'") ? [word] : splitWord(word);
  });
  const lines = [command, ...words];
  return lines.map((line, index) => {
    const isLast = index === lines.length - 1;
    return isLast ? line : line.endsWith(',') ? `${line}\\` : `${line} \\`;
  });
}

/** Splits a list after its commas. The parts are not indented, because the shell joins them again. */
const splitWord = (word: string): readonly string[] => word.split(/(?<=,)/u);
