export default {
  edition: 2027,
  spec: "Ids.tla",
  cfg: "Ids.cfg",
  fromLog: ({ id, start, end }) => ({ action: "Issue", args: { id }, began: start, ended: end }),
};
