/** An admission webhook that runs and allows everything, but whose certificate has expired. */

import { once } from 'node:events';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { generate } from 'selfsigned';
import { encode } from '../../checks/gateway.js';
import { gameAddress } from '../../hosts/network.js';
import { probeWrite } from '../probe.js';
import type { ControlPlaneFault } from './fault.js';

const dayMs = 86_400_000;
const port = 8443;

/** Returns the certificate, which is its own authority. The server ends with the seed. */
async function startWebhook(expiredDays: number): Promise<string> {
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'guard' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    notBeforeDate: new Date(Date.now() - (expiredDays + 365) * dayMs),
    notAfterDate: new Date(Date.now() - expiredDays * dayMs),
    extensions: [
      { name: 'basicConstraints', cA: true },
      { name: 'subjectAltName', altNames: [{ type: 7, ip: gameAddress }] },
    ],
  });
  const server = createServer({ cert, key }, async (request, response) => {
    const review = (await json(request)) as { request: { uid: string } };
    response.end(JSON.stringify({ ...review, response: { uid: review.request.uid, allowed: true } }));
  });
  await once(server.listen(port, gameAddress), 'listening');
  return cert;
}

export const caBundleExpired: ControlPlaneFault = {
  name: 'ca-bundle-expired',
  isOutage: true,
  async cause({ master, plan: { dice } }) {
    const path = `/apis/admissionregistration.k8s.io/v1/${dice.pick(['validating', 'mutating'])}webhookconfigurations`;
    const webhook = {
      name: 'guard.acme.io',
      clientConfig: {
        url: `https://${gameAddress}:${port}/`,
        caBundle: encode(await startWebhook(dice.pick([1, 400]))),
      },
      rules: [
        {
          apiGroups: [''],
          apiVersions: ['v1'],
          operations: ['CREATE', 'UPDATE'],
          resources: ['pods', 'serviceaccounts'],
        },
      ],
      failurePolicy: 'Fail',
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
    };
    await master.api.call('POST', path, { metadata: { name: 'guard' }, webhooks: [webhook] });
    await master.waitFor('a rejected write', async () =>
      (await probeWrite(master)).body.includes('certificate has expired'),
    );
    return {
      codes: ['webhook-bad-ca-bundle'],
      names: [webhook.name],
      hasRemedyCommand: true,
      async undo() {
        await master.api.call('DELETE', `${path}/guard`);
      },
    };
  },
};
