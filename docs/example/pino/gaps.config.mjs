import config from "./conformance.config.mjs";

export default {
  ...config,
  // The service numbers its log lines, so a lost line is detected as a gap.
  fromLog: (record) => ({
    ...config.fromLog(record),
    id: record.line,
    needs: record.line > 1 ? record.line - 1 : undefined,
  }),
};
