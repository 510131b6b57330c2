/** Whether this process has executed a module of the user, which may have kept state, and can end the process. */
export const userCode: { hasRun: boolean } = { hasRun: false };
