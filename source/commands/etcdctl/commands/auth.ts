import { EtcdError } from '../../../etcd/client/errors.js';
import { type Context, requireOperands } from '../context.js';

export async function status(context: Context): Promise<void> {
  requireOperands(context, 0, 'auth status command does not accept any arguments');
  const response = await (await context.connect()).request((client, options) => client.auth.status(options));
  await context.print(context.printer.authStatus(response));
}

export async function enable(context: Context): Promise<void> {
  requireOperands(context, 0, 'auth enable command does not accept any arguments');
  const cluster = await context.connect();
  await cluster.change({}, async ({ auth }, options) => {
    try {
      return await auth.enable(options);
    } catch (error) {
      if (!(error instanceof EtcdError && error.detail === 'etcdserver: root user does not have root role')) {
        throw error;
      }
    }
    await auth.roleAdd('root', options);
    await auth.userGrantRole('root', 'root', options);
    return auth.enable(options);
  });
  await context.say('Authentication Enabled');
}

export async function disable(context: Context): Promise<void> {
  requireOperands(context, 0, 'auth disable command does not accept any arguments');
  await (await context.connect()).change({}, (client, options) => client.auth.disable(options));
  await context.say('Authentication Disabled');
}
