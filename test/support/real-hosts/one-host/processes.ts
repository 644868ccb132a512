/** Clusters without containers: instances of a template unit, and processes that were started from a shell. */

import type { RealHost } from '../lab.js';
import type { Cluster, Member } from './cluster.js';
import { writeFile } from './hosts.js';
import { describeOnLoopback, formatFlags, formatVariables, memberNumbers } from './settings.js';

const locateData = (number: number): string => `/var/lib/etcd/${number}`;

const buildEtcdctl = (number: number): string =>
  `/opt/judge/etcdctl --endpoints ${describeOnLoopback(number).ETCD_ADVERTISE_CLIENT_URLS}`;

const template = `[Service]
Type=notify
User=etcd
EnvironmentFile=/etc/etcd/%i.env
ExecStart=/usr/local/bin/etcd --data-dir /var/lib/etcd/%i
Restart=on-failure
RestartSec=5
[Install]
WantedBy=multi-user.target`;

function describeInstance(number: number): Member {
  const unit = `etcd@${number}`;
  return {
    name: `node${number}`,
    owner: unit,
    dataDirectory: locateData(number),
    commands: {
      etcdctl: buildEtcdctl(number),
      pid: `systemctl show -P MainPID ${unit}`,
      hasFailed: `[ "$(systemctl show -P Result ${unit})" = exit-code ]`,
      stop: `systemctl stop ${unit}`,
      start: `systemctl start --no-block ${unit}`,
      wipe: `systemctl stop ${unit}; rm -r ${locateData(number)}/member; systemctl start --no-block ${unit}`,
    },
  };
}

export const describeUnitCluster = (host: RealHost): Cluster => ({
  host,
  name: 'units',
  members: memberNumbers.map(describeInstance),
  commands: {
    create: [
      writeFile('/etc/systemd/system/etcd@.service', template),
      ...memberNumbers.map((number) =>
        writeFile(`/etc/etcd/${number}.env`, formatVariables(describeOnLoopback(number)).join('\n')),
      ),
      'useradd --system etcd',
      'install -d -o etcd -g etcd -m 700 /var/lib/etcd/{1,2,3}',
      'systemctl enable --now --no-block etcd@{1,2,3}',
    ].join('\n'),
    inventory: 'cat /etc/systemd/system/etcd@.service /etc/etcd/*.env',
    remove: `systemctl disable etcd@{1,2,3}; systemctl kill -s KILL etcd@{1,2,3} || true; systemctl stop etcd@{1,2,3}
      rm -r /etc/systemd/system/etcd@.service /etc/etcd /var/lib/etcd; systemctl daemon-reload; userdel etcd`,
  },
});

/** Returns a command that prints the pid of a running process, and fails if the process has ended. */
const findProcess = (number: number): string => `pgrep -F /run/etcd-${number}.pid -x etcd -r R,S,D`;

function describeProcess(number: number): Member {
  const start = `etcd --data-dir ${locateData(number)} ${formatFlags(describeOnLoopback(number))} \\
    < /dev/null &>> /var/log/etcd-${number}.log & echo $! > /run/etcd-${number}.pid`;
  const stop = `kill "$(${findProcess(number)})"; while ${findProcess(number)}; do sleep 0.1; done`;
  return {
    name: `node${number}`,
    dataDirectory: locateData(number),
    commands: {
      etcdctl: buildEtcdctl(number),
      pid: `${findProcess(number)} || echo 0`,
      hasFailed: `tail -n 1 /var/log/etcd-${number}.log | grep '"level":"fatal"' && ! ${findProcess(number)}`,
      stop,
      start,
      wipe: `${stop}; rm -r ${locateData(number)}; ${start}`,
    },
  };
}

export function describeProcessCluster(host: RealHost): Cluster {
  const members = memberNumbers.map(describeProcess);
  const kill = (number: number) => `while pid=$(${findProcess(number)}); do kill -KILL $pid || true; done`;
  return {
    host,
    name: 'processes',
    members,
    commands: {
      create: members.map(({ commands }) => commands.start).join('\n'),
      inventory: 'ls /var/lib/etcd',
      remove: `${memberNumbers.map(kill).join('\n')}\nrm -r /var/lib/etcd /var/log/etcd-?.log`,
    },
  };
}
