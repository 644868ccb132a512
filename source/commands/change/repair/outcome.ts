/** Prints how a repair has ended. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { type FileEdit, nameEdited } from '../../../actions/plans/file-edit.js';
import type { RunResult } from '../../../actions/plans/run.js';
import { distributionAdvice } from '../../../actions/recovery/steps.js';
import { hasChoice } from '../../../actions/repair/choices.js';
import { explainNoRemedy, explainNoRepair } from '../../../actions/repair/choose-remedy.js';
import { type EarlierRepair, type Journal, removeJournal } from '../../../actions/repair/journal.js';
import type { Judgement } from '../../../actions/repair/judge-journal.js';
import { locateCopy } from '../../../actions/repair/kept-files.js';
import { focusOn, onMember } from '../../../actions/repair/local-members.js';
import { explainMissingInput } from '../../../actions/repair/missing-input.js';
import { describeObstacle } from '../../../actions/repair/remedies/by-hand.js';
import type { ChosenRemedy, Refusal, RemedyContext } from '../../../actions/repair/remedy.js';
import { listEarlierRepairs } from '../../../actions/repair/replace-journal.js';
import { isEtcdLeftStopped } from '../../../actions/repair/resume.js';
import type { RepairOutcome } from '../../../actions/repair/screen.js';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { capitalize, dropPeriod } from '../../../base/text/sentence.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { renderForCaller } from '../../../messages/caller.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { renderText } from '../../../messages/render.js';
import { onExamined } from '../../../messages/typed-command.js';
import { hasQuorum } from '../../../triage/evidence/cluster/quorum.js';
import { findLocal } from '../../../triage/evidence/host/own-member.js';
import { recordAwaitedMembers } from '../../../triage/probe-host.js';
import { findingJson, optionJson } from '../../../triage/report/finding-json.js';
import { listConsequences } from '../../../triage/result/consequences.js';
import type { Finding } from '../../../triage/result/finding.js';
import { listChangeLines } from '../../../triage/result/finding-details.js';
import { hasTrait } from '../../../triage/result/traits.js';
import type { CommandIo, Invocation } from '../../shared/command.js';
import { findingText, formatTitle } from '../../shared/output/findings.js';
import { indent } from '../../shared/output/indent.js';
import { createPrinter } from '../../shared/output/printer.js';
import { linesText, write } from '../../shared/output/write.js';
import { gateFileLines, mayShowValues } from '../value-gate.js';
import { describeRunningPrograms } from './running-programs.js';
import type { RepairSession } from './session.js';
import { verifyRepair } from './verify.js';
import { adviseWayBack } from './way-back.js';

interface Outcome extends Omit<RepairOutcome, 'copies'> {
  /** The problems that are left. */
  readonly findings: readonly Finding[];
  /** The finding that is printed with its steps. */
  readonly headline?: Finding | undefined;
  /** Set if all steps are done. */
  readonly journal?: Journal;
}

const listKeptEdits = ({ remedy, kept, directory }: Journal) =>
  (remedy.edits ?? [])
    .filter(({ path }) => kept.includes(path))
    .map((edit) => ({ ...edit, copy: safeText(locateCopy(directory, edit.path)) }));

/** The path is not wrapped, because it is copied. */
function describeEdit(edit: FileEdit & { readonly copy: string }): readonly string[] {
  const removed = listChangeLines({
    lines: edit.lines.filter(({ sign }) => sign === '+').map((line) => ({ ...line, sign: '-' })),
  });
  return [
    ...(removed.length === 0 ? [] : [`Taken out of ${nameEdited(edit)}:`]),
    ...removed.map(({ prefix, text }) => `  ${prefix}${text}`),
    'Your edited file is kept in:',
    `  ${edit.copy}`,
  ];
}

/** @returns 0 @throws ExpectedError with the message, unless the outcome is a success */
export async function printOutcome(
  { outcome, message, reason, member, findings, headline, next, result, journal }: Outcome,
  flags: CommandFlags,
  invocation: Invocation,
): Promise<number> {
  const { columns } = invocation.io.stdout;
  const isSuccess = outcome === 'done' || outcome === 'needless';
  const advice = next.map((option) => optionJson(option, flags));
  const consequences = listConsequences(headline, findings);
  const others = findings.filter((each) => each !== headline && !consequences.includes(each));
  const edits = journal === undefined ? [] : listKeptEdits(journal);
  invocation.io.screen?.showOutcome({
    outcome,
    message,
    reason,
    member,
    next,
    result,
    copies: edits.map(({ copy }) => copy),
  });
  await createPrinter(invocation).print({
    json: () => ({
      outcome,
      message: [message, ...edits.map(({ copy }) => `The edited file is kept in ${copy}`)].join('. '),
      auditLog: result?.auditPath,
      steps: result?.steps.map((step) => ({
        outcome: step.outcome,
        message: step.message,
        durationMs: step.durationMs,
      })),
      findings: findings.map((finding) => findingJson(gateFileLines(finding, invocation), flags)),
      afterwards: advice,
    }),
    text: () =>
      linesText([
        // After a signal, the program prints only the signal in place of the error.
        ...(isSuccess || invocation.io.signal.aborted ? [indent(message, 0, columns)] : []),
        ...(result === undefined ? [] : [`  audit log: ${result.auditPath}`]),
        ...edits.flatMap((edit) => describeEdit(mayShowValues(invocation) ? edit : { ...edit, lines: [] })),
        ...(headline === undefined
          ? []
          : [findingText(gateFileLines(headline, invocation), flags, columns, { isBrief: true })]),
        ...(others.length === 0 ? [] : [`Triage ${headline === undefined ? 'still' : 'also'} reports:`]),
        ...others.map((finding) => indent(formatTitle(finding), 2, columns)),
        ...advice.flatMap(({ text, commands }) => [
          indent(commands.length === 0 ? `${dropPeriod(text)}.` : `${dropPeriod(text)}:`, 0, columns),
          ...commands.map((line) => `    ${line}`),
        ]),
      ]),
  });
  if (!isSuccess) {
    throw new ExpectedError(message);
  }
  return 0;
}

const listKeptPlaces = (earlier: readonly EarlierRepair[]): Outcome['next'] =>
  earlier.flatMap(({ keeps }) => (keeps === undefined ? [] : { text: keeps, commands: [] }));

/** Ends an unfinished repair that neither continues nor gets a new plan. */
export async function dropJournal(
  judgement: Exclude<Judgement, { kind: 'continues' }>,
  { etcd }: RemedyContext,
  io: CommandIo,
): Promise<void> {
  const earlier = listEarlierRepairs(judgement);
  await recordAwaitedMembers(
    earlier.flatMap(({ removedMembers = [] }) => removedMembers),
    etcd,
    io.env,
  );
  await removeJournal(io.env, judgement.journal);
  const dropped = `The unfinished repair “${judgement.journal.remedy.title}” is dropped: ${judgement.reason}`;
  await write(
    io.stderr,
    linesText([dropped, ...earlier.flatMap(({ keeps }) => keeps ?? [])].map((text) => `${text}.`)),
  );
}

/** A certificate that will expire breaks no link, but its steps are still worth printing. */
const listRiskSteps = (refusal: Refusal | undefined): Outcome['next'] =>
  refusal === undefined ? [] : [{ text: capitalize(refusal.reason), commands: [] }, ...refusal.options];

export async function reportNoRemedy(
  chosen: ChosenRemedy,
  context: RemedyContext,
  flags: CommandFlags,
  invocation: Invocation,
  summary = 'nothing was done',
): Promise<number> {
  const diagnosis = { ...focusOn(context, chosen.member), findings: context.findings };
  const { findings, choices, etcd } = diagnosis;
  const { finding, proposal } = await explainMissingInput(chosen, diagnosis);
  const refusal = proposal !== undefined && 'reason' in proposal ? proposal : undefined;
  const critical = findings.find(({ severity }) => severity === 'critical');
  const headline = finding ?? critical;
  if (
    (chosen.proposal ?? chosen.finding ?? critical) === undefined &&
    hasQuorum(etcd) &&
    (!hasChoice(choices) || (choices.joinUrl !== undefined && explainNoRepair(diagnosis) === undefined))
  ) {
    const message = 'nothing to repair: no link of the chain is broken';
    const next = listRiskSteps(refusal);
    return printOutcome({ outcome: 'needless', message, findings, next }, flags, invocation);
  }
  const isLeftToDistribution =
    hasChoice(choices) && distributionOf(findLocal(etcd)?.etcd?.installation).isManaged;
  const advice =
    headline === undefined
      ? `run ${renderText(onExamined('triage'), flags)}`
      : 'follow the steps of the finding';
  const why = explainNoRepair(diagnosis) ?? explainNoRemedy(headline, choices);
  const member = explainNoRepair(diagnosis) === undefined ? findLocal(etcd)?.etcd : undefined;
  const limit =
    member && !supervisorOf(member).isRepairable
      ? `, and cannot stop or start ${describeObstacle(member)}`
      : '';
  const reason =
    refusal?.reason ??
    `${why}${limit}; ${isLeftToDistribution ? renderForCaller(distributionAdvice) : advice}`;
  // The options of a refusal replace the advice of its finding.
  const shown =
    refusal?.options.length && headline
      ? { ...headline, next: headline.change?.correction?.text ?? '', commands: [] }
      : headline;
  return printOutcome(
    {
      outcome: 'refused',
      message: `${summary}: ${reason}`,
      reason: refusal?.reason,
      member: chosen.member,
      findings: findings.map((each) => (each === headline && shown ? shown : each)),
      headline: shown,
      next: refusal?.options ?? [],
    },
    flags,
    invocation,
  );
}

/** Runs triage until it proves the repair, and says what is left. */
export const finishRepair: typeof verifyAndReport = (session, journal, ...rest) =>
  onMember(journal.remedy.member, () => verifyAndReport(session, journal, ...rest));

async function verifyAndReport(
  session: RepairSession,
  journal: Journal,
  result: RunResult | undefined,
  flags: CommandFlags,
): Promise<number> {
  const { invocation } = session;
  const { remedy } = journal;
  const done = { ...journal, step: remedy.steps.length };
  const isStopped = isEtcdLeftStopped(done);
  const adviseUndo = async () => (isStopped ? [] : await adviseWayBack(session, done));
  const verified = await verifyRepair(session, journal, !isStopped).catch((error: unknown) => {
    if (!invocation.io.signal.aborted) {
      throw error;
    }
  });
  if (verified === undefined) {
    const check = {
      text: 'All steps are done. To check the result',
      runsHere: 'repair' as const,
      commands: [onExamined('repair')],
    };
    const message = `all steps of “${remedy.title}” are done, but the result is not checked${await describeRunningPrograms(session, done)}`;
    const next = [check, ...(remedy.afterwards ?? []), ...(await adviseUndo())];
    return printOutcome(
      { outcome: 'stopped', message, findings: [], next, result, journal },
      flags,
      invocation,
    );
  }
  const { findings, shortfall, critical, isPartial, awaited } = verified;
  if (session.mayChange) {
    await removeJournal(invocation.io.env, journal);
  }
  const earlier = journal.earlier ?? [];
  const next = [
    ...session.advice,
    ...[remedy, ...earlier].flatMap(({ afterwards = [] }) => afterwards),
    // After a failure, the undo names these places.
    ...(shortfall === undefined ? listKeptPlaces(earlier) : []),
  ];
  const ofUnit = findings.find((each) => hasTrait(each, 'about-unit-limit'));
  const common = { findings, result, headline: critical ?? ofUnit, next, journal };
  if (shortfall === undefined && critical !== undefined) {
    const again = {
      text: 'To repair the next problem, if repair has a remedy',
      runsHere: 'repair' as const,
      commands: [onExamined('repair')],
    };
    const message = `“${remedy.title}” is done, but another problem is left: ${critical.title}`;
    return printOutcome(
      { ...common, outcome: 'incomplete', message, next: [...next, again] },
      flags,
      invocation,
    );
  }
  if (awaited.length > 0) {
    const check = {
      text: 'New pods may not start yet. To check again',
      runsHere: 'triage' as const,
      commands: [onExamined('kube', 'triage')],
    };
    const message = `done on this host: ${remedy.title}. Not seen to work yet: ${formatList(awaited)}`;
    return printOutcome({ ...common, outcome: 'done', message, next: [check, ...next] }, flags, invocation);
  }
  if (shortfall === undefined) {
    const isBroken = ofUnit !== undefined || findings.some(({ severity }) => severity === 'critical');
    const message = `${isPartial || isBroken ? 'done on this host' : 'repaired'}: ${remedy.title}`;
    return printOutcome({ ...common, outcome: 'done', message }, flags, invocation);
  }
  const undo = await adviseUndo();
  const message = `all steps are done, but the repair is not proven: ${shortfall}${await describeRunningPrograms(session, done)}`;
  return printOutcome({ ...common, outcome: 'failed', message, next: [...next, ...undo] }, flags, invocation);
}
