export default {
  spec: "Ids.tla",
  cfg: "Ids.cfg",
  fromLog: ({ id }) => ({ action: "Issue", args: { id } }),
  values: { "Issue.id": "order" },
};
