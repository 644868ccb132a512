/** A bridge in the game's own network namespace joins the hosts. No route leads out of it. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Host } from './host.js';

/** The game's own address. It also reaches hosts that are cut off, as a client next to them would. */
export const gameAddress = '10.77.0.254';

/** The bridge and its ports share one address, so that a port can leave the bridge without a stale ARP entry. */
const gameMac = '02:00:00:00:00:fe';

async function runIp(...commands: readonly string[]): Promise<void> {
  await promisify(execFile)('sh', ['-ec', commands.map((command) => `ip ${command}`).join('\n')]);
}

export const createBridge = (): Promise<void> =>
  runIp(
    'link set lo up',
    `link add name lan address ${gameMac} up type bridge`,
    `address add ${gameAddress}/24 dev lan`,
  );

export async function plugIn(host: Host): Promise<void> {
  await runIp(`link add name ${host.name} master lan up type veth peer name eth0 netns ${host.pid}`);
  await host.run(`ip link set lo up; ip address add ${host.address}/24 dev eth0; ip link set eth0 up`);
}

export async function cutOff(host: Host): Promise<void> {
  host.link = 'cut-off';
  await runIp(
    `link set ${host.name} nomaster address ${gameMac}`,
    `route add ${host.address} dev ${host.name} src ${gameAddress}`,
  );
}

export async function reconnect(host: Host): Promise<void> {
  await runIp(`route delete ${host.address}`, `link set ${host.name} master lan`);
  host.link = 'connected';
}

export async function unplug(host: Host): Promise<void> {
  host.link = 'gone';
  await runIp(`link set ${host.name} down`);
}

export async function plugBackIn(host: Host): Promise<void> {
  await runIp(`link set ${host.name} up`);
  host.link = 'connected';
}
