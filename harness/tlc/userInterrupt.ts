/** The reason of a signal that Ctrl-C has aborted. Unlike after other aborts, someone is waiting to read the results. */
export class UserInterrupt extends DOMException {
  constructor() {
    super("This operation was aborted", "AbortError");
  }
}
