export default {
  edition: 2027,
  spec: "Ids.tla",
  cfg: "Ids.cfg",
  fromLog: ({ id }) => ({ action: "Issue", args: { id } }),
  values: { "Issue.id": "order" },
};
