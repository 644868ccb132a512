import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openBucket } from '../../../../source/etcd/s3/open-bucket.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { formatError, startStandIn } from './stand-in.js';

const formatCredentials = (id: string) =>
  JSON.stringify({
    AccessKeyId: id,
    SecretAccessKey: 'hush',
    Token: `token-${id}`,
    Expiration: new Date(Date.now() + 3_600_000),
  });

/** Returns a function that makes a request, and tells with which key and token. */
async function openWith(t: TestContext, variables: Record<string, string>) {
  let used = '';
  const AWS_ENDPOINT_URL = await startStandIn(t, ({ headers }) => {
    used = `${/Credential=(\w+)/u.exec(headers.authorization ?? '')?.[1]} ${headers['x-amz-security-token']}`;
    return 204;
  });
  const environment = { HOME: '/nonexistent', AWS_ENDPOINT_URL, ...variables };
  const bucket = await openBucket('b', { environment, signal: t.signal });
  return () => bucket.remove('key').then(() => used);
}

/** Behaves as EC2's metadata service. */
async function startMetadata(t: TestContext, version: 1 | 2) {
  const state = { requests: 0, issued: 0, isDown: false };
  const path = '/latest/meta-data/iam/security-credentials/';
  const AWS_EC2_METADATA_SERVICE_ENDPOINT = await startStandIn(t, ({ method, url, headers }) => {
    state.requests += 1;
    if (state.isDown) {
      return 500;
    }
    if (method === 'PUT') {
      return version === 2 && url === '/latest/api/token' && headers['x-aws-ec2-metadata-token-ttl-seconds']
        ? 'session'
        : 405;
    }
    if (version === 2 && headers['x-aws-ec2-metadata-token'] !== 'session') {
      return 401;
    }
    return url === path
      ? 'masters.k8s\n'
      : url === `${path}masters.k8s`
        ? formatCredentials(`role${++state.issued}`)
        : 404;
  });
  return { state, variables: { AWS_EC2_METADATA_SERVICE_ENDPOINT } };
}

for (const version of [1, 2] as const) {
  test(`the instance's role comes from version ${version} of the service, and again before it expires`, async (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
    const { state, variables } = await startMetadata(t, version);
    const request = await openWith(t, variables);
    assert.deepEqual(await Promise.all([request(), request()]), ['role1 token-role1', 'role1 token-role1']);
    t.mock.timers.tick(50 * 60_000);
    assert.equal(await request(), 'role1 token-role1');
    t.mock.timers.tick(6 * 60_000);
    state.isDown = true;
    assert.equal(await request(), 'role1 token-role1');
    t.mock.timers.tick(60_000);
    state.isDown = false;
    assert.equal(await request(), 'role2 token-role2');
  });
}

test('the metadata service is not asked if it is disabled, or if there is a key', async (t) => {
  const { state, variables } = await startMetadata(t, 2);
  await assert.rejects(openWith(t, { ...variables, AWS_EC2_METADATA_DISABLED: 'TRUE' }), /no credentials/u);
  const request = await openWith(t, { ...variables, AWS_ACCESS_KEY_ID: 'own', AWS_SECRET_ACCESS_KEY: 's' });
  assert.equal(await request(), 'own undefined');
  assert.equal(state.requests, 0);
});

test('a service without a role, or with a broken response, gets a sentence without what it sent', async (t) => {
  for (const response of [404, '{"SecretAccessKey": "hush"']) {
    const AWS_EC2_METADATA_SERVICE_ENDPOINT = await startStandIn(t, () => response);
    const request = await openWith(t, { AWS_EC2_METADATA_SERVICE_ENDPOINT });
    await assert.rejects(
      request(),
      ({ message }: Error) => /the instance's role gives none/u.test(message) && !message.includes('hush'),
    );
  }
});

test("a pod's role comes from its agent, or from STS", async (t) => {
  const directory = await emptyFolder(t);
  const file = join(directory, 'token');
  await writeFile(file, 'jwt\n');
  const disabled = { AWS_EC2_METADATA_DISABLED: 'true' };
  const agent = await startStandIn(t, ({ url, headers }) =>
    url === '/v1/credentials' && headers.authorization === 'jwt' ? formatCredentials('pod') : 403,
  );
  const ofAgent = {
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `${agent}/v1/credentials`,
    AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file,
  };
  assert.equal(await (await openWith(t, { ...disabled, ...ofAgent }))(), 'pod token-pod');
  const sts = await startStandIn(t, (_, body) =>
    /^Action=AssumeRoleWithWebIdentity&.*RoleArn=arn&.*WebIdentityToken=jwt$/u.test(body)
      ? `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult><Credentials>
         <SessionToken>session</SessionToken><SecretAccessKey>s</SecretAccessKey><AccessKeyId>web</AccessKeyId>
         </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`
      : 400,
  );
  const ofSts = { AWS_WEB_IDENTITY_TOKEN_FILE: file, AWS_ROLE_ARN: 'arn', AWS_ENDPOINT_URL_STS: sts };
  assert.equal(await (await openWith(t, { ...disabled, ...ofSts }))(), 'web session');
});

test('STS is asked again if it cannot reach the identity provider, and its reason is shown without the token', async (t) => {
  const file = join(temporaryDirectory(t), 'token');
  await writeFile(file, 'hush');
  for (const [code, attempts] of [
    ['IDPCommunicationError', 3],
    ['InvalidIdentityToken', 1],
  ] as const) {
    let requests = 0;
    const AWS_ENDPOINT_URL_STS = await startStandIn(t, () => {
      requests += 1;
      return {
        status: 400,
        body: `<ErrorResponse>${formatError(400, code, 'no key for hush').body}</ErrorResponse>`,
      };
    });
    const request = await openWith(t, {
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_WEB_IDENTITY_TOKEN_FILE: file,
      AWS_ENDPOINT_URL_STS,
    });
    await assert.rejects(request(), new RegExp(`HTTP 400 \\(${code}: no key for …\\)`, 'u'));
    assert.equal(requests, attempts);
  }
});
