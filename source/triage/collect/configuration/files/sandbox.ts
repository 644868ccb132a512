/** Finds paths that etcd needs and that its unit's sandbox denies, and the settings that would allow them. */

import { basename, dirname } from 'node:path';
import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { readText } from '../../../../host/host-files.js';
import { findFlagPath } from '../../../../host/host-path.js';
import { isWithin, resolveLinks } from '../../../../host/resolve-links.js';
import { type Line, readLines } from '../../../../host/setting-sources.js';
import { listDropIns } from '../../../../host/systemd/read-unit.js';
import { findDenyingRule, type PathRule, pathLists, readSandbox } from '../../../../host/systemd/sandbox.js';
import type { Facts } from '../../../evidence/facts.js';
import { configurationCause, type Member, type Result } from '../member.js';
import { statOnHost } from './permissions.js';

interface Need {
  readonly path: string;
  readonly isWritten: boolean;
  readonly exists: boolean;
}

interface Denial extends Need {
  readonly rule: PathRule;
}

export async function checkSandbox(member: Member): Promise<Result | undefined> {
  const { host, launch } = member;
  const [unit = ''] = launch?.files ?? [];
  // A container has its own view of the files.
  if (!unit.endsWith('.service') || launch?.image !== undefined || !member.isLiteral) {
    return undefined;
  }
  const name = basename(unit);
  const files = [unit, ...(await listAllDropIns(member, name))];
  const texts = await Promise.all(files.map((path) => readText(host, path)));
  const rules = await readSandbox(host, name, texts);
  if (rules === undefined) {
    return `the sandbox of ${name}: it has another root directory, or a specifier in a path`;
  }
  const needs = rules.length === 0 ? [] : await listNeeds(member);
  const [denials, missing] = [listDenials(rules, needs), await listMissing(member, rules)];
  if (denials.length + missing.length === 0) {
    return undefined;
  }
  const absent = needs.filter(
    ({ path, isWritten, exists }) =>
      isWritten && !exists && [...denials, ...missing].some((each) => isWithin(path, each.path)),
  );
  const obsolete = missing.filter((rule) => !absent.some(({ path }) => isWithin(path, rule.path)));
  const settings = listCorrections(rules, denials, obsolete);
  const corrected = await readSandbox(host, name, [...texts, ['[Service]', ...settings].join('\n')]);
  // A printed command would have escapes in place of a path's control characters.
  const canBeTyped = settings.every((setting) => safeText(setting) === setting);
  const isSufficient = corrected !== undefined && listDenials(corrected, needs).length === 0;
  const lines = (await Promise.all(files.map((path) => readLines(host, path)))).flat();
  return configurationCause('unit-sandbox', {
    ...describeFaults(lines, rules, denials, missing),
    details: {
      kind: 'sandbox',
      unit: name,
      lastDropIn: files.slice(1).at(-1),
      absent: absent.map(({ path }) => path),
      sufficientSettings: canBeTyped && isSufficient ? settings : undefined,
    },
  });
}

/** `service.d` applies to all services. LXC, for example, turns the sandbox off there. */
async function listAllDropIns({ host }: Member, name: string): Promise<readonly string[]> {
  const paths = [...(await listDropIns(host, 'service')), ...(await listDropIns(host, name))];
  const byName = new Map(paths.map((path) => [basename(path), path]));
  return [...byName.keys()].sort().flatMap((file) => byName.get(file) ?? []);
}

async function listNeeds(member: Member): Promise<readonly Need[]> {
  const { host, etcd, settings, sources, launch, hasWal } = member;
  // etcd makes a new WAL next to its directory, and then renames it.
  const wal = etcd.walDirectory && hasWal === false ? dirname(etcd.walDirectory) : etcd.walDirectory;
  const logs = (settings.get('log-outputs') ?? '').split(',').filter((output) => output.startsWith('/'));
  const written = [etcd.dataDirectory, wal, ...logs.map((path) => dirname(path))];
  const tlsFlags = [...settings.keys()].filter((flag) => /(?:^|-)(?:cert|key|trusted-ca)-file$/u.test(flag));
  const read = [launch?.program, sources.configFile, ...tlsFlags.map((flag) => findFlagPath(member, flag))];
  const paths = [...new Set([...written, ...read])].flatMap((path) => (path?.startsWith('/') ? path : []));
  return Promise.all(
    paths.map(async (path) => ({
      path: await resolveLinks(host, path),
      isWritten: written.includes(path),
      exists: (await statOnHost(member, path)) !== undefined,
    })),
  );
}

function listDenials(rules: readonly PathRule[], needs: readonly Need[]): readonly Denial[] {
  const denials = needs.flatMap((need) => {
    const rule = findDenyingRule(rules, need.path, need.isWritten);
    // etcd can create its directory in a private /tmp, and another check reports a missing file.
    return rule && (need.exists || (need.isWritten && rule.kind !== 'replaced')) ? { ...need, rule } : [];
  });
  return denials.filter(
    ({ path, rule }, at) =>
      !denials.slice(0, at).some((outer) => outer.rule === rule && isWithin(path, outer.path)),
  );
}

async function listMissing(member: Member, rules: readonly PathRule[]): Promise<readonly PathRule[]> {
  const isProvided = (path: string) =>
    rules.some((rule) => rule.kind === 'bound' && isWithin(rule.path, path));
  const required = rules.filter(
    ({ mustExist, path }) => mustExist && member.view.hasAllFiles && !isProvided(path),
  );
  const stats = await Promise.all(required.map(({ path }) => statOnHost(member, path)));
  return required.filter((_, index) => stats[index] === undefined);
}

function describeFaults(
  lines: readonly Line[],
  rules: readonly PathRule[],
  denials: readonly Denial[],
  missing: readonly PathRule[],
): { readonly title: string; readonly evidence: Facts } {
  const cite = ({ key, word }: PathRule): string => {
    const pattern = new RegExp(`^\\s*${key.replace('Paths', '(?:Paths|Directories)')}\\s*=`, 'u');
    const own = lines.filter(({ text }) => pattern.test(text));
    const line = own.findLast(({ text }) => text.includes(word)) ?? own.at(-1);
    return `${key}=${word}${line === undefined ? '' : ` in ${line.path}:${line.number}`}`;
  };
  const describe = ({ rule, path }: Denial) =>
    rule.kind === 'read-only' ? `makes ${path} read-only` : `hides ${path}`;
  const [first] = denials;
  const writable = rules.filter(
    (rule) => first?.rule.kind === 'read-only' && rule.key === 'ReadWritePaths' && !missing.includes(rule),
  );
  return {
    title: `its unit ${first === undefined ? `needs ${missing[0]?.path}, which does not exist` : describe(first)}`,
    evidence: [
      ...denials.map((denial) => `${cite(denial.rule)} ${describe(denial)}`),
      ...(writable.length === 0 ? [] : [`the unit allows writes with ${formatList(writable.map(cite))}`]),
      ...missing.map((rule) => `${cite(rule)} names a path that does not exist`),
    ],
  };
}

const formatSetting = (key: string, word: string): string =>
  `${key}=${/[\s"'\\]/u.test(word) ? `"${word.replaceAll(/["\\]/gu, '\\$&')}"` : word}`;

/** A drop-in can only change an entry of a list by resetting the list. */
function listCorrections(
  rules: readonly PathRule[],
  denials: readonly Denial[],
  obsolete: readonly PathRule[],
): readonly string[] {
  const dropped = denials.flatMap(({ rule, path }) =>
    rule.kind === 'inaccessible' || rule.path === path ? rule : [],
  );
  const resets = Object.keys(pathLists)
    .filter((key) => [...dropped, ...obsolete].some((rule) => rule.key === key))
    .flatMap((key) => [
      `${key}=`,
      ...rules
        .filter((rule) => rule.key === key && !dropped.includes(rule))
        .map((rule) => formatSetting(key, `${obsolete.includes(rule) ? '-' : ''}${rule.word}`)),
    ]);
  return [...new Set([...resets, ...denials.flatMap(listGrants)])];
}

function listGrants({ rule, path, isWritten }: Denial): readonly string[] {
  if (rule.kind === 'replaced') {
    return [formatSetting(isWritten ? 'BindPaths' : 'BindReadOnlyPaths', path)];
  }
  return [
    ...(rule.key === 'ProtectHome' ? ['ProtectHome=read-only'] : []),
    ...(isWritten ? [formatSetting('ReadWritePaths', path)] : []),
  ];
}
