/** Finds settings that are valid alone, and that etcd refuses together. */

import { findFlagProblem } from '../../../../etcd/distributions/etcd-flags.js';
import { type FlagUrl, formatAddress, isSameSocket } from '../../../../host/network/flag-urls.js';
import { describeSetting, locateWord, variableName } from '../../../../host/setting-sources.js';
import { electionMaxMs, parseCommandLine } from '../../../evidence/configuration/command-line.js';
import type { FlagDetails } from '../../../evidence/configuration/details.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { configurationCause, isEnabled, listListeners, type Member, type Results } from '../member.js';
import { isKnownFlag } from './values.js';

export async function checkConflicts(member: Member): Promise<Results> {
  if (!member.isLiteral) {
    // A script may unset a variable, and a container gets none of the variables of its unit.
    const shadowed = member.isManaged ? undefined : await findShadowedVariables(member);
    return [shadowed && { ...shadowed, needsWitness: true }];
  }
  return [
    await findShadowedVariables(member),
    ...(await findFlagsWithSuccessor(member)),
    checkTimeouts(member),
    checkBootstrapMethods(member),
    checkAdvertisedUrls(member),
    findOverlappingListeners(member),
  ];
}

function reportConflict(
  { sources }: Member,
  flags: readonly string[],
  title: string,
  details: FlagDetails,
): StartCause {
  const evidence = [...new Set(flags)].map((flag) => describeSetting(sources, flag));
  return configurationCause('conflicting-flags', { title, evidence, flags, details });
}

/** etcd also refuses an empty variable, and a variable with the flag's own value. */
async function findShadowedVariables(member: Member): Promise<StartCause | undefined> {
  const { launch, sources } = member;
  const flags = sources.configFile === undefined ? parseCommandLine(launch?.args ?? []).flags : [];
  const shadowed = [];
  for (const [name, value] of new Map(flags.map((flag) => [flag.name, flag.value]))) {
    const variable = variableName(name);
    if (launch?.variables.has(variable) && (await isKnownFlag(member, name))) {
      shadowed.push({ name, variable, isEqual: launch.variables.get(variable) === value });
    }
  }
  const [first, second] = shadowed;
  return (
    first &&
    configurationCause('conflicting-flags', {
      title: second
        ? `${shadowed.length} flags are also set as variables`
        : `--${first.name} is also set as ${first.variable}`,
      flags: shadowed.map(({ name }) => name),
      evidence: shadowed.flatMap(({ name, variable }) => [
        describeSetting(sources, name),
        `${variable} in ${locateWord(sources, variable)}`,
      ]),
      details: { kind: 'shadowed-variables', shadowed },
    })
  );
}

/** etcd 3.6 has both the experimental flags and their successors, and refuses both together. */
async function findFlagsWithSuccessor(member: Member): Promise<readonly StartCause[]> {
  const { settings, sources } = member;
  const causes = [...settings.keys()].flatMap((flag) => {
    const replacement = flag.startsWith('experimental-')
      ? findFlagProblem(flag, '3.7')?.replacement
      : undefined;
    const [successor = '', gate = ''] = replacement?.slice(2).split('=') ?? [];
    return settings.get(successor)?.includes(gate) && findFlagProblem(flag, '3.6') === undefined
      ? reportConflict(member, [flag, successor], `a setting is given twice, by its old and its new name`, {
          kind: 'flag-with-successor',
          flag,
        })
      : [];
  });
  const canConflict = causes.length > 0 && sources.configFile === undefined;
  return canConflict && /^3\.6\b/u.test((await member.readVersion()) ?? '') ? causes : [];
}

function checkTimeouts(member: Member): StartCause | undefined {
  const read = (flag: string, fallback: number): number => {
    const text = member.settings.get(flag) ?? (member.isComplete ? String(fallback) : '');
    return /^(?:0|[1-9]\d*)$/u.test(text) ? Number(text) : Number.NaN;
  };
  const [heartbeat, election] = [read('heartbeat-interval', 100), read('election-timeout', 1000)];
  const title =
    (heartbeat === 0 && 'the heartbeat interval is 0') ||
    (election > electionMaxMs && `the election timeout of ${election} ms is too long`) ||
    (5 * heartbeat > election && `an election timeout of ${election} ms is under 5 heartbeats`);
  return title === false
    ? undefined
    : reportConflict(member, ['election-timeout', 'heartbeat-interval'], title, { kind: 'timeouts' });
}

/** etcd checks this also when the member has data. */
function checkBootstrapMethods(member: Member): StartCause | undefined {
  const methods = ['initial-cluster', 'discovery-srv'];
  return methods.every((flag) => member.settings.get(flag))
    ? reportConflict(member, methods, '--initial-cluster and --discovery-srv are both set', {
        kind: 'two-bootstrap-methods',
      })
    : undefined;
}

function checkAdvertisedUrls(member: Member): StartCause | undefined {
  const { settings, sources, isComplete } = member;
  const isMissing = settings.has('listen-client-urls') && !settings.has('advertise-client-urls');
  const mayBeProxy = settings.has('proxy') || settings.has('discovery');
  return isMissing && isComplete && !mayBeProxy && sources.configFile === undefined
    ? reportConflict(member, ['listen-client-urls'], '--listen-client-urls needs --advertise-client-urls', {
        kind: 'no-advertised-url',
      })
    : undefined;
}

function findOverlappingListeners(member: Member): StartCause | undefined {
  const listeners = isEnabled(member, 'socket-reuse-port') ? [] : listListeners(member);
  // etcd binds an address only once if one flag repeats it, and serves clients with and without TLS on it.
  const isRepeated = (one: FlagUrl, other: FlagUrl) => one.flag === other.flag && one.host === other.host;
  for (const [index, one] of listeners.entries()) {
    const other = listeners
      .slice(0, index)
      .find((each) => !isRepeated(one, each) && (isSameSocket(one, each) || isSameSocket(each, one)));
    if (other !== undefined) {
      return reportConflict(
        member,
        [other.flag, one.flag],
        `etcd is told to listen twice on port ${one.port}`,
        { kind: 'overlapping-listeners', addresses: [formatAddress(other), formatAddress(one)] },
      );
    }
  }
  return undefined;
}
