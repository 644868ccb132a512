import type { Clock } from '../ports/clock.js';
import type { PeerClient } from './peer-client.js';

/** Measures how long a peer takes to respond, without the time to connect. @throws the connection's error */
export function measureRoundTrip(client: PeerClient, url: string, clock: Clock): Promise<number> {
  return new Promise((resolve, reject) => {
    const request = client.request(url, '/raft/probing');
    let sentAtMs = clock.monotonicMs();
    request.once('socket', (socket) => {
      socket.once(url.startsWith('https:') ? 'secureConnect' : 'connect', () => {
        sentAtMs = clock.monotonicMs();
      });
    });
    request.once('response', (response) => {
      response.resume();
      resolve(clock.monotonicMs() - sentAtMs);
    });
    request.once('error', reject);
    request.end();
  });
}
