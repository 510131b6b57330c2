/** Formats the position of an event, as `FILE:LINE` if its file is known. */
export const formatPlace = ({
  file,
  line,
}: {
  readonly file?: string | undefined;
  readonly line: number;
}): string => (file === undefined ? `line ${line}` : `${file}:${line}`);
