/** A test reporter that sends each result to the parent process, which counts and prints them. */

function errorText({ error }) {
  const cause = error?.cause ?? error;
  return String(cause?.stack ?? cause);
}

export default async function* report(events) {
  for await (const { type, data } of events) {
    const { name, file, line, skip, details } = data;
    if (type === 'test:stderr' || type === 'test:stdout') {
      process.send({ type: 'output', text: data.message });
    } else if (type === 'test:diagnostic' && data.message.startsWith('Error: ')) {
      // Node reports an error outside of a test only in this way.
      process.send({ type: 'output', text: `${data.message}\n` });
    } else if (type === 'test:start') {
      process.send({ type: 'started', name, file });
    } else if ((type === 'test:pass' || type === 'test:fail') && details.type !== 'suite') {
      const error = type === 'test:fail' ? errorText(details) : undefined;
      process.send({ type: 'ended', name, file, line, skip, error });
    }
  }
  // Node only accepts a reporter that yields something.
  yield '';
}
