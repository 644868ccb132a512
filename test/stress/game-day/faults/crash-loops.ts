/** A bad flag hides a second fault: once the flag is gone, the next restart finds no data. */

import type { EtcdVersion } from '../../../support/etcd/etcd-binaries.js';
import { dropInDirectory, showSystemd } from '../hosts/unit-file.js';
import type { Layout } from '../layouts/layout.js';
import type { Fault, HandWork, Stage } from './fault.js';

const wrongDirectory = '/var/lib/etcd-data';
const restartPolicy = '[Service]\nRestart=on-failure\nRestartSec=5\n';

/** Removed flags that a printed command corrects. */
const badFlags: Partial<Record<EtcdVersion, string>> = {
  '3.5': '--debug=false',
  '3.6': '--enable-v2=true',
  '3.7': '--enable-v2=true',
};

/** With a WAL directory of its own, etcd would not begin an empty cluster. */
const fits = ({ walDirectory }: Layout, version: EtcdVersion): boolean =>
  walDirectory === undefined && version in badFlags;

/** Leaves the member in a crash loop. `hideData` runs while the member is down. */
async function loop(stage: Stage, hideData: () => Promise<void>): Promise<void> {
  const { own, act } = stage;
  const { host, supervisor } = own;
  await act.powerOff(own);
  if (!supervisor.retriesForever) {
    await act.change(own, 'has a unit that restarts after each failure', async () => {
      await host.run(showSystemd);
      host.write(`${dropInDirectory}/restart.conf`, restartPolicy);
      await supervisor.runTool('systemctl', ['daemon-reload']);
    });
  }
  // The flag comes first, because the kubelet starts a pod at each change of its manifest.
  const { layout, version } = stage.scenario;
  const [flag = '', path] = [badFlags[version], layout.flagsPath];
  await act.change(own, `has ${flag} in ${path}`, () =>
    host.write(path, layout.addFlag(host.read(path), flag)),
  );
  await hideData();
  await act.failToStart(own, /flag provided but not defined/u);
}

export const flagAndWrongDirectory: Fault = {
  name: 'flag-and-wrong-directory',
  shapes: [1, 1, 3],
  // An operator who skips the stop would begin the empty cluster.
  needs: { hasLearner: false, carelessRounds: 0 },
  fits,
  async cause(stage) {
    const { own, act } = stage;
    const { host } = own;
    const { configPath, flagsPath, dataDirectory } = stage.scenario.layout;
    const path = configPath ?? flagsPath;
    const variable = `ETCD_DATA_DIR="${wrongDirectory}"\n`;
    await loop(stage, () =>
      act.change(own, `has the data directory ${wrongDirectory}`, async () => {
        await host.run(
          `mkdir -m 700 ${wrongDirectory}; chown --reference=${dataDirectory} ${wrongDirectory}`,
        );
        const text = host.read(path);
        const isDefault = path === '/etc/default/etcd';
        host.write(path, isDefault ? `${text}${variable}` : text.replaceAll(dataDirectory, wrongDirectory));
      }),
    );
    const handWork: HandWork = {
      description: 'corrects the data directory',
      names: [`${dataDirectory} (revision`],
      command: /^sed /u,
      perform: () =>
        host.run(`sed -i 's|${wrongDirectory}|${dataDirectory}|' $(grep -rl ${wrongDirectory} /etc)`),
    };
    const causes = ['unknown-flag', 'empty-directory'];
    act.expect({ machine: own, causes, handWork, hasTwoStages: true, hidesData: true });
  },
};

export const flagAndUnmountedDisk: Fault = {
  name: 'flag-and-unmounted-disk',
  shapes: [1, 1, 3],
  needs: { isDataMounted: true, hasLearner: false, carelessRounds: 0 },
  fits,
  async cause(stage) {
    const { own, act } = stage;
    const path = stage.scenario.layout.dataDirectory;
    await loop(stage, () =>
      act.change(own, `has not mounted ${path}, and etcd may write to the mount point`, () =>
        own.host.run(`owner=$(stat -c %u:%g ${path}); umount ${path}; chown $owner ${path}`),
      ),
    );
    const causes = ['unknown-flag', 'unmounted-directory'];
    act.expect({ machine: own, causes, hasTwoStages: true, hidesData: true });
  },
};
