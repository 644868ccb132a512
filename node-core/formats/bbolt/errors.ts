import { ExpectedError } from '../../shared/expected-error.js';

/** The file is not a bbolt database, or it is incomplete or damaged. */
export class CorruptDatabaseError extends ExpectedError {
  override readonly name = 'CorruptDatabaseError';
  /** The page where the damage was found. */
  readonly page: number;
  readonly damage: string;

  constructor(page: number, damage: string) {
    super(`the database file is damaged at page ${page}: ${damage}`, { advice: 'use another copy of it' });
    this.page = page;
    this.damage = damage;
  }
}

/** The entries cannot be stored in a database. This is a mistake in the program, never in the data. */
export class DatabaseInputError extends ExpectedError {
  override readonly name = 'DatabaseInputError';
}
