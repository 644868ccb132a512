/** An operator who cannot edit settings from prose. It knows the correction, and the printed steps must lead to it. */

import type { Typist } from '../game-day/operator/typist.js';
import type { Case } from './judge.js';
import { mentions, type Report } from './report.js';
import { isRunning } from './truth.js';

const newData = /--join|rejoin|member replace|data director/iu;
const newDataCommand = /etcdscope (?:repair|rejoin)\b/u;
const updateCommand = /etcdscope member update\b/u;
const placeholder = /[ =/][A-Z_]{3,}\b/u;

/** Returns the report whose first finding names the correction. Follows "run triage on X" to the report of X. */
export function findCorrection(fault: Case, report: Report, unread: readonly Report[]): Report | undefined {
  const [first] = report.problems;
  if (first === undefined) {
    return undefined;
  }
  if (fault.disagreement.correction.test(first.next) && (!fault.needsNewData || newData.test(first.next))) {
    return report;
  }
  const others = unread.filter((each) => each !== report);
  const listNamed = (text: string): readonly Report[] =>
    others.filter(({ machine }) => mentions(text, machine.host));
  const referrals = first.next.split(/\.\s/u).filter((sentence) => /\btriage\b/u.test(sentence));
  return referrals
    .flatMap((sentence) => {
      const isElsewhere = /\bthere\b|\b(?:its|that|their|each|other|those)(?: \w+)? hosts?\b/iu.test(
        sentence,
      );
      const meant = listNamed(first.title).length > 0 ? listNamed(first.title) : others;
      return [...listNamed(sentence), ...(isElsewhere ? meant : [])];
    })
    .map((next) => findCorrection(fault, next, others))
    .find((found) => found !== undefined);
}

/**
 * Corrects the setting or the path. A change of the members or of the data is typed as printed, if it is printed.
 * @param guide the report that names the correction
 */
export async function endFault(
  { stage, disagreement, needsNewData }: Case,
  guide: Report | undefined,
  typist: Typist,
) {
  const typePrinted = async (pattern: RegExp): Promise<boolean> => {
    const line = guide?.problems[0]?.commands.find((each) => pattern.test(each) && !placeholder.test(each));
    if (guide === undefined || line === undefined) {
      return false;
    }
    await typist.type(pattern === newDataCommand ? stage.odd : guide.machine, line);
    return true;
  };
  if (stage.isListedWrongly && !(await typePrinted(updateCommand))) {
    await stage.updateMember(stage.formatPeerUrl(stage.odd.host));
  }
  await stage.correct();
  if (disagreement.needsNoRestart !== true || !isRunning(stage.odd)) {
    await stage.restartOdd();
  }
  if (needsNewData && !(await typePrinted(newDataCommand))) {
    const { dataDirectory, walDirectory = '' } = stage.layout;
    await stage.restartOdd(() => stage.odd.host.run(`rm -r ${dataDirectory}/member ${walDirectory}`));
  }
}
