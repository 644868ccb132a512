import { ExpectedError } from '../../../../../node-core/shared/expected-error.js';
import { extendPath } from '../../../../base/sudo/program-path.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { loadConfiguration } from '../../../../etcd/distributions/steps/certificate-commands.js';
import { isInstalled, isThisMachine, readKubeadmVersion } from '../../../../host/programs.js';
import {
  formatMinor,
  parseImageVersion,
  parseVersion,
} from '../../../../triage/evidence/kubernetes/upgrade/evidence.js';
import type { PlanCheck } from '../../plan.js';
import { cautionCheck, doubtCheck, failCheck, passCheck } from '../../plan-checks.js';
import { runProgram } from '../../run-program.js';
import type { HostContext, HostEffectOf } from './context.js';

export async function checkProgram(
  { program }: HostEffectOf<'runs-program'>,
  context: HostContext,
): Promise<readonly PlanCheck[]> {
  const { files, environment } = context;
  if (!(await isThisMachine(files)) || (await isInstalled(program, environment))) {
    return program === 'kubeadm' ? checkKubeadmVersion(context) : [];
  }
  const path = extendPath(environment['PATH']);
  return [
    failCheck(safeText(`the plan needs ${program}, which is not in ${path}: install it, or add it to PATH`)),
  ];
}

/**
 * kubeadm 1.29 gave admin.conf another group, and 1.36 did so for the API server's kubelet client. Only an upgrade
 * grants these identities their rights. Later versions may do the same.
 */
const hasNewIdentities = (kubeadm: number, apiServer: number): boolean =>
  kubeadm > apiServer && (kubeadm >= 36 || (kubeadm >= 29 && apiServer < 29));

async function checkKubeadmVersion({
  files,
  environment,
  kubernetes,
}: HostContext): Promise<readonly PlanCheck[]> {
  const apiServer = parseImageVersion('kube-apiserver', kubernetes?.host?.apiServerImage ?? '');
  const kubeadm = apiServer && parseVersion(await readKubeadmVersion(files, environment));
  if (apiServer === undefined || kubeadm === undefined || kubeadm.minor === apiServer.minor) {
    return [];
  }
  const wanted = formatMinor(apiServer);
  const versions = `kubeadm has version ${formatMinor(kubeadm)}, and the API server ${wanted}`;
  const risk = `${versions}, so the new files may have identities without rights. Install kubeadm ${wanted} first`;
  return [
    hasNewIdentities(kubeadm.minor, apiServer.minor)
      ? doubtCheck('kubeadm-version', risk)
      : cautionCheck(`${versions}. To use the matching version, install kubeadm ${wanted} first`),
  ];
}

const loadTimeoutMs = 30_000;

export async function checkConfiguration(
  { lines }: HostEffectOf<'configures-kubeadm'>,
  { files, environment }: HostContext,
): Promise<readonly PlanCheck[]> {
  if (!(await isThisMachine(files)) || !(await isInstalled('kubeadm', environment))) {
    return [];
  }
  try {
    await runProgram(
      { text: 'Load the configuration', command: loadConfiguration(lines) },
      environment,
      loadTimeoutMs,
    );
    return [passCheck('kubeadm accepts its configuration')];
  } catch (error) {
    if (!(error instanceof ExpectedError)) {
      throw error;
    }
    return [failCheck(`kubeadm did not accept its configuration: ${error.message}`)];
  }
}
