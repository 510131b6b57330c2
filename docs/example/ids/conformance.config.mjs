export default {
  spec: "Ids.tla",
  cfg: "Ids.cfg",
  fromLog: ({ id, start, end }) => ({ action: "Issue", args: { id }, began: start, ended: end }),
};
