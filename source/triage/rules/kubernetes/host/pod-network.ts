import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { thisHost } from '../../../evidence/kubernetes/names.js';
import { buildStep, joinAdvice } from '../../advice.js';
import { defineRule, type Verdict } from '../../rule.js';

const code = 'host-network-setting-off';
export const podNetworkRule = defineRule({
  id: 'pod-network',
  link: 'essentials',
  scope: 'host',
  subject: 'nodes',
  section: 'master',
  codes: {
    'host-network-setting-off': {
      severities: ['warning'],
      when: '`br_netfilter` or IP forwarding is off, although the network plugin needs it.',
    },
  },
  judge: judgePodNetwork,
});

function judgePodNetwork({ podNetworkFault }: KubernetesEvidence): readonly Verdict<typeof code>[] {
  if (podNetworkFault === undefined) {
    return [];
  }
  const { file, plugin, settings, lacksModule, lacksForwarding } = podNetworkFault;
  const faults = settings.map((key, index) =>
    lacksModule && index === 0 ? 'br_netfilter is not loaded' : `${key} is 0`,
  );
  return [
    {
      severity: 'warning',
      code,
      subject: thisHost,
      title: `on this host, ${formatList(faults)}`,
      why: lacksForwarding
        ? 'its pods cannot reach other hosts, and its node ports do not reach pods'
        : 'its pods get no response from a Service, such as DNS, whose pod runs on this host',
      evidence: `kube-proxy runs here, and ${safeText(file)} uses the plugin ${plugin}`,
      ...joinAdvice(
        buildStep(
          'turn that on now. Nothing needs a restart',
          ...(lacksModule ? [hostCommand('modprobe', 'br_netfilter')] : []),
          hostCommand('sysctl', '-w', ...settings.map((key) => `${key}=1`)),
        ),
        `keep it after a reboot: ${lacksModule ? 'add br_netfilter to a file in /etc/modules-load.d, and ' : ''}make sure that the last file of /etc/sysctl.d or /etc/sysctl.conf that has the setting sets it to 1`,
      ),
    },
  ];
}
