/** How many events before and after a mismatch are searched for a mistake in the log. */
export const WINDOW = 10;
