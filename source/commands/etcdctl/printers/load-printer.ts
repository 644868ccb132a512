import { badFeature } from '../exit-error.js';
import type { Printer, PrinterOptions } from './printer.js';
import { createSimplePrinter } from './simple.js';

/** Loads the printer for a value of `--write-out`. @throws ExitError for an unknown format */
export async function loadPrinter(format: string, options: PrinterOptions = {}): Promise<Printer> {
  switch (format) {
    case 'simple':
      return createSimplePrinter(options);
    case 'json':
      return (await import('./json.js')).createJsonPrinter(options);
    case 'fields':
      return (await import('./fields.js')).createFieldsPrinter(options);
    case 'table':
      return (await import('./table.js')).tablePrinter;
    case 'protobuf':
      return (await import('./protobuf.js')).protobufPrinter;
    default:
      throw badFeature('unsupported output format');
  }
}
