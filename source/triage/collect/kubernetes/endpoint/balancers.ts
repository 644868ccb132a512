/** Finds keepalived, kube-vip, HAProxy and nginx on this host, as units and as static pods. */

import { safeText } from '../../../../base/text/safe-text.js';
import { expandPlace } from '../../../../host/expand-place.js';
import { type HostFiles, readText } from '../../../../host/host-files.js';
import { parseEntry } from '../../../../host/logs/entry.js';
import { readUnitJournal } from '../../../../host/logs/journal.js';
import type { Log } from '../../../../host/logs/log.js';
import { readPodLog } from '../../../../host/logs/pod-log.js';
import { quoteLine } from '../../../../host/logs/quote.js';
import { readManifests } from '../../../../host/manifests/directory.js';
import { canonicalHost } from '../../../../host/network/address-syntax.js';
import { isUnitDisabled, readUnitActivity } from '../../../../host/units.js';
import type { Balancer } from '../../../evidence/kubernetes/endpoint/evidence.js';
import { readAddressFiles } from '../../network/address-files.js';
import { findFrozenService } from '../../services/frozen-processes.js';

const findRole = (name: string): Balancer['role'] =>
  /keepalived|kube-vip/u.test(name) ? 'address' : 'proxy';

/** The proxies come first: keepalived usually holds the address only while its proxy runs. */
export async function listBalancers(
  host: HostFiles,
  addresses: readonly string[],
  port: number,
): Promise<readonly Balancer[]> {
  const [{ floating }, manifests] = await Promise.all([readAddressFiles(host), readManifests(host)]);
  const isFloating = addresses.some((each) => floating.get(canonicalHost(each))?.includes('/keepalived/'));
  const pods = new Set(
    manifests.flatMap(
      ({ id = '' }) => /\/((?:kube-vip|keepalived|haproxy|nginx)[\w-]*)$/u.exec(id)?.[1] ?? [],
    ),
  );
  const found = await Promise.all([
    ...['haproxy', 'nginx'].map(async (name) => readUnit(host, name, await listensOn(host, name, port))),
    readUnit(host, 'keepalived', isFloating),
    ...[...pods].map((name) => readPod(host, name)),
  ]);
  return found.filter((balancer) => balancer !== undefined);
}

async function listensOn(host: HostFiles, name: string, port: number): Promise<boolean> {
  const places = [`/etc/${name}/${name}.c*`, `/etc/${name}/*.d/*`, `/etc/${name}/*-enabled/*`];
  const paths = (await Promise.all(places.map((place) => expandPlace(host, place)))).flat();
  const listener = new RegExp(String.raw`^[^#\n]*\b(?:bind|listen)[ \t]+(?:\S*:)?${port}\b`, 'mu');
  return (await Promise.all(paths.map((path) => readText(host, path)))).some((text) => listener.test(text));
}

async function readUnit(host: HostFiles, name: string, isConfigured: boolean): Promise<Balancer | undefined> {
  const [unit, isDisabled] = await Promise.all([readUnitActivity(host, name), isUnitDisabled(host, name)]);
  // A unit counts even if its configuration does not name the endpoint, because a lost configuration may be the fault.
  // The exceptions are nginx, which has many other uses, and a unit that is disabled and stopped.
  if (unit === undefined || !(isConfigured || (name !== 'nginx' && (unit.isActive || !isDisabled)))) {
    return undefined;
  }
  const log = await readUnitJournal(host, name);
  const hasFailed = log.parts
    .at(-1)
    ?.lines.some(({ text, isOfSystemd }) => isOfSystemd && text.includes("result 'exit-code'"));
  const isFrozen = unit.isActive && (await findFrozenService(host, name, name))?.id === 'process-frozen';
  const state = unit.isActive ? (isFrozen ? 'frozen' : 'running') : hasFailed ? 'failed' : 'stopped';
  return { name, role: findRole(name), state, isConfigured, isDisabled, line: quoteLog(log) };
}

const readPod = async (host: HostFiles, name: string): Promise<Balancer> => ({
  name: safeText(name),
  role: findRole(name),
  state: 'pod',
  isConfigured: false,
  isDisabled: false,
  line: quoteLog(await readPodLog(host, { program: name, runs: 1 })),
});

/** HAProxy and nginx end with a summary of the errors, which names no cause. */
const summary = /Fatal errors found|Error\(s\) found|Some protocols failed|test failed|exited with code/u;
const trouble = /error|alert|emerg|fail|\bfault\b|unauthorized|cannot|no server|Entering \w+ STATE/iu;

/** Quotes the last error or change of state among the last lines of the program, or else its last line. */
function quoteLog({ parts }: Log): string | undefined {
  const lines = parts
    .flatMap((part) => part.lines)
    .filter(({ isOfSystemd, text }) => !isOfSystemd && text !== '');
  const notable = lines.slice(-8).findLast(({ text }) => trouble.test(text) && !summary.test(text));
  const line = notable ?? lines.at(-1);
  return line && quoteLine(parseEntry(line));
}
