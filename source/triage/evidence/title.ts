/** A finding's title keeps its parts, so that a narrow line can shorten it without parsing it. */

export interface Title {
  readonly title: string;
  /** Set if the title continues after its main statement. It is not in the JSON. */
  readonly titleParts?: TitleParts | undefined;
}

interface TitleParts {
  /** The beginning of the title, which can stand for all of it: `no leader`. */
  readonly statement: string;
  /** The cause or the consequence after the colon: `nothing can be written`. */
  readonly detail?: string;
}

/** `STATEMENT: DETAIL`, or only the statement. The result replaces the parts of an earlier title. */
export function buildTitle(statement: string, detail?: string): Title {
  return detail === undefined
    ? { title: statement, titleParts: undefined }
    : { title: `${statement}: ${detail}`, titleParts: { statement, detail } };
}

/** `STATEMENT for 5m` */
export const buildLastingTitle = (statement: string, duration: string): Title => ({
  title: `${statement} for ${duration}`,
  titleParts: { statement },
});
