/** Judges the settings of this host's member. etcd refuses a flag that it lacks, and ignores such a variable or key. */

import { isTrue } from '../../../../node-core/shared/go-boolean.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findFlagProblem } from '../../../etcd/distributions/etcd-flags.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import type { SettingForm } from '../../../host/setting-place.js';
import { describeSetting, locateWord } from '../../../host/setting-sources.js';
import { settingsFromVariables } from '../../../host/settings.js';
import { formatSetting } from '../../../messages/setting-text.js';
import { parseCommandLine } from '../../evidence/configuration/command-line.js';
import type { ConfiguredMember } from '../../evidence/configuration/member.js';
import type { Target, UpgradeEvidence } from '../../evidence/upgrade/evidence.js';
import { wholeCluster } from '../../result/finding.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { findPresentMinor } from './versions.js';

const codes = {
  'upgrade-setting-refused': {
    severities: ['critical'],
    when: "VERSION does not start with one of this host's flags or values.",
  },
  'upgrade-setting-ignored': {
    severities: ['warning'],
    when: 'VERSION ignores an `ETCD_*` variable, or a key of `--config-file`.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const flagsRule = defineRule({
  id: 'flags',
  section: 'upgrade',
  codes,
  judge: judgeFlags,
});

interface Setting {
  readonly name: string;
  /** May be a secret. */
  readonly value: string;
  readonly form: SettingForm;
}

interface SettingProblem {
  readonly setting: Setting;
  readonly correction: string;
  readonly hasSuccessor?: boolean;
}

/** Values that a version refuses from `minor` on, in these forms. */
const refusedValues = [
  { minor: 5, name: 'logger', value: 'capnslog', forms: ['flag', 'variable', 'key'] },
  { minor: 6, name: 'v2-deprecation', value: 'not-yet', forms: ['flag', 'variable'] },
  { minor: 6, name: 'discovery-fallback', value: 'proxy', forms: ['flag', 'variable'] },
  { minor: 6, name: 'auto-compaction-mode', value: '', forms: ['flag', 'key'] },
];

function judgeFlags(evidence: UpgradeEvidence): readonly Verdict<Code>[] {
  const { setup, target } = evidence;
  if (!setup.known) {
    return [reportUnknown('flags', safeText(setup.why.message))];
  }
  const member = setup.value;
  if (member.isManaged) {
    const why =
      'the distribution writes only flags that its own etcd supports. Extra flags that you pass through the distribution were not checked';
    return [{ ...reportOk(`${member.etcd.installation.kind} sets the flags of etcd`), why }];
  }
  const settings = listSettings(member);
  const refused = settings.flatMap((setting) => findRefusal(setting, target, member) ?? []);
  const present = `3.${findPresentMinor(evidence) ?? target.minor - 1}`;
  const ignored = settings.flatMap((setting) => findIgnoredSetting(setting, present, target) ?? []);
  const verdicts = [
    ...(refused.length === 0 ? [] : [reportRefused(member, target, refused)]),
    ...(ignored.length === 0 ? [] : [reportIgnored(member, target, ignored)]),
    ...(member.launch?.isLiteral && member.launch.missingFiles.length === 0
      ? []
      : [reportHiddenFlags(member)]),
  ];
  return verdicts.length > 0
    ? verdicts
    : [reportOk(`etcd ${target.text} supports all flags that this host sets`)];
}

/** With a configuration file, etcd still parses its command line, but reads no variables. */
function listSettings({ launch, settings, sources }: ConfiguredMember): readonly Setting[] {
  const flags = parseCommandLine(launch?.args ?? [])
    .flags.filter(({ name }) => !/[$`]/u.test(name))
    .map(({ name, value = '' }): Setting => ({ name, value, form: 'flag' }));
  const form = sources.configFile === undefined ? 'variable' : 'key';
  const others =
    form === 'variable' && launch !== undefined ? settingsFromVariables(launch.variables) : settings;
  return [...flags, ...[...others].map(([name, value]): Setting => ({ name, value, form }))];
}

function findRefusal(
  setting: Setting,
  target: Target,
  { sources }: ConfiguredMember,
): SettingProblem | undefined {
  const { name, value, form } = setting;
  // With a configuration file, etcd ignores the values of flags. `--v2-deprecation` is an exception, because its parser
  // refuses `not-yet`.
  const counts = form !== 'flag' || sources.configFile === undefined || name === 'v2-deprecation';
  const isValueRefused = refusedValues.some(
    (each) =>
      target.minor >= each.minor && each.name === name && each.value === value && each.forms.includes(form),
  );
  if (counts && isValueRefused) {
    return { setting, correction: `remove ${formatLike(setting, name, value)}` };
  }
  return form === 'flag' ? findCorrection(setting, target) : undefined;
}

/** Finds a variable or key that has an effect now, and none afterwards. */
function findIgnoredSetting(setting: Setting, present: string, target: Target): SettingProblem | undefined {
  const { name, value, form } = setting;
  const isDefault = name.endsWith('-shared-buffer')
    ? isTrue(value)
    : /^(?:|0s?|f|false|no|off)$/iu.test(value);
  return form === 'flag' ||
    isDefault ||
    name.startsWith('proxy-') ||
    findFlagProblem(name, present) !== undefined
    ? undefined
    : findCorrection(setting, target);
}

function findCorrection(setting: Setting, target: Target): SettingProblem | undefined {
  const problem = findFlagProblem(setting.name, target.text);
  if (problem === undefined) {
    return undefined;
  }
  const old = formatLike(setting, setting.name);
  if (problem.kind === 'not-yet') {
    return { setting, correction: `use etcd ${problem.since} or later for ${old}` };
  }
  const [, name, value] = /^--([^=]+)(?:=(.*))?$/u.exec(problem.replacement ?? '') ?? [];
  if (name === 'feature-gates') {
    const gate = value?.replace(/true$/u, String(isTrue(setting.value)));
    return {
      setting,
      hasSuccessor: true,
      correction: `replace ${old} with ${formatLike(setting, name, gate)}`,
    };
  }
  // --debug=false needs no successor, and per-package log levels have no counterpart.
  const isKept = name !== undefined && (value === undefined ? name !== 'log-level' : isTrue(setting.value));
  return {
    setting,
    hasSuccessor: isKept,
    correction: isKept ? `replace ${old} with ${formatLike(setting, name, value)}` : `remove ${old}`,
  };
}

/** A flag with a space is cut, because the rest may be a secret. */
const formatLike = ({ form }: Setting, name: string, value?: string): string =>
  formatSetting(form, name.replace(/\s.*/su, ''), value);

function locate({ sources }: ConfiguredMember, { setting }: SettingProblem): string {
  if (setting.form === 'key') {
    return describeSetting(sources, setting.name);
  }
  const word = formatLike(setting, setting.name);
  // Go accepts a flag with one dash, too.
  const written = sources.lines.some(({ text }) => text.includes(word)) ? word : word.replace(/^--/u, '-');
  return `${written} in ${locateWord(sources, written)}`;
}

function describeProblems(
  member: ConfiguredMember,
  problems: readonly SettingProblem[],
): Pick<Verdict, 'subject' | 'evidence' | 'next'> {
  const hasSuccessor = problems.some((problem) => problem.hasSuccessor);
  const { flagsHint } = distributionOf(member.etcd.installation);
  const hints = [
    hasSuccessor
      ? '. Rename settings at the same time as you upgrade, unless the current etcd already supports the new name'
      : '',
    flagsHint === undefined ? '' : `. ${flagsHint}`,
  ];
  return {
    subject: safeText(member.etcd.name ?? wholeCluster),
    evidence: problems.map((problem) => locate(member, problem)).map(safeText),
    next: safeText(formatList(problems.map(({ correction }) => correction)) + hints.join('')),
  };
}

function nameSettings([first, ...others]: readonly SettingProblem[]): string {
  return first !== undefined && others.length === 0
    ? safeText(formatLike(first.setting, first.setting.name))
    : formatCount(others.length + 1, 'setting');
}

const reportRefused = (
  member: ConfiguredMember,
  target: Target,
  refused: readonly SettingProblem[],
): Verdict<Code> => ({
  code: 'upgrade-setting-refused',
  severity: 'critical',
  title: `etcd ${target.text} does not start with ${nameSettings(refused)}`,
  why: '',
  ...describeProblems(member, refused),
});

const reportIgnored = (
  member: ConfiguredMember,
  target: Target,
  ignored: readonly SettingProblem[],
): Verdict<Code> => ({
  code: 'upgrade-setting-ignored',
  severity: 'warning',
  title: `etcd ${target.text} ignores ${nameSettings(ignored)}`,
  why: ignored.some(({ setting }) => setting.name === 'enable-v2')
    ? 'clients of the v2 API stop working, and a v2 request to an older member crashes the upgraded ones. Turn the v2 API off on all members first'
    : 'etcd starts, but uses the default value instead',
  ...describeProblems(member, ignored),
});

const reportHiddenFlags = ({ launch }: ConfiguredMember): Verdict<Code> =>
  reportUnknown(
    'flags that this host’s files do not show',
    launch === undefined
      ? "no unit or manifest was found that has etcd's command line"
      : 'a script, or a variable from elsewhere, may add flags',
    "compare the command line of the running etcd with the new version's --help",
  );
