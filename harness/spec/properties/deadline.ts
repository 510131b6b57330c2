/** How long an obligation may be pending. Exactly one field is set. */
export interface Deadline {
  readonly steps?: number;
  readonly ms?: number;
}
