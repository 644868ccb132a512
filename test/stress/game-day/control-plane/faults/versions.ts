/** Objects that are stored in a version that the API server does not know any more. */

import { isSuccess } from '../api-client.js';
import {
  buildVersions,
  defineKind,
  definitionsPath,
  deleteStored,
  readStored,
  writeStored,
} from '../workload.js';
import type { ControlPlaneFault } from './fault.js';

const name = 'left-behind';

const listRelics = (namespace: string) => [
  {
    gone: 'flowcontrol.apiserver.k8s.io/v1alpha1',
    path: '/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas',
    key: `/registry/flowschemas/${name}`,
    spec: { priorityLevelConfiguration: { name: 'global-default' } },
  },
  {
    gone: 'batch/v2alpha1',
    path: `/apis/batch/v1/namespaces/${namespace}/cronjobs`,
    key: `/registry/cronjobs/${namespace}/${name}`,
    spec: {
      schedule: '@daily',
      jobTemplate: {
        spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name, image: 'busybox' }] } } },
      },
    },
  },
];

/** The value begins with `k8s\0` and the TypeMeta, whose first field is the version. Each length takes one byte. */
function replaceVersion(value: Buffer, version: string): Buffer {
  const [typeLength, versionLength] = [value.readUInt8(5), value.readUInt8(7)];
  return Buffer.concat([
    value.subarray(0, 5),
    Buffer.of(typeLength - versionLength + version.length, 0x0a, version.length),
    Buffer.from(version),
    value.subarray(8 + versionLength),
  ]);
}

export const builtInVersionGone: ControlPlaneFault = {
  name: 'built-in-version-gone',
  isOutage: true,
  async cause({ master, plan }) {
    const { gone, path, key, spec } = plan.dice.pick(listRelics(plan.namespace));
    await master.api.call('POST', path, { metadata: { name }, spec });
    await writeStored(master, key, replaceVersion(await readStored(master, key), gone));
    return {
      codes: ['stored-type-unreadable'],
      hasRemedyCommand: true,
      names: [name, gone],
      async surface() {
        await master.restart();
        await master.awaitReady(/informer-sync|priority-and-fairness/u);
        await master.awaitLog(/no kind .* is registered for version/u);
      },
      undo: () => deleteStored(master, key),
    };
  },
};

/** An operator's upgrade demands that `storedVersions` is trimmed, and somebody does that without rewriting the objects. */
export const customVersionGone: ControlPlaneFault = {
  name: 'custom-version-gone',
  isOutage: true,
  async cause({ master, plan: { namespace, dice } }) {
    const { api } = master;
    const gone = dice.pick(['v1alpha1', 'v1beta2']);
    const definition = `${definitionsPath}/gadgets.acme.io`;
    await defineKind(master, 'Gadget', [gone, 'v1']);
    const gadget = { apiVersion: `acme.io/${gone}`, kind: 'Gadget', metadata: { name } };
    await api.call('POST', `/apis/acme.io/${gone}/namespaces/${namespace}/gadgets`, gadget);
    await api.call('PATCH', definition, { spec: { versions: buildVersions(['v1', gone]) } });
    await api.call('PATCH', `${definition}/status`, { status: { storedVersions: ['v1'] } });
    await api.call('PATCH', definition, { spec: { versions: buildVersions(['v1']) } });
    await master.waitFor(
      'a list that fails',
      async () => !isSuccess(await api.send('GET', '/apis/acme.io/v1/gadgets?limit=500')),
    );
    return {
      codes: ['crd-version-removed'],
      hasRemedyCommand: true,
      names: [`${namespace}/${name}`, gone],
      undo: () => deleteStored(master, '/registry/acme.io/gadgets/'),
    };
  },
};
