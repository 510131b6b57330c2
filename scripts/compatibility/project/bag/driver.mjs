// It delivers every message at once if BAG is "broken".
export const perform = (bag, { action, choices, after }) => {
  if (action === "Fill") return bag.length > 0 ? "not empty" : { world: ["a", "b"] };
  if (bag.length === 0) return "empty";
  if (action === "Drop") return { world: after === undefined ? [] : [...(after.bag["#set"] ?? after.bag)] };
  return { world: deliver(bag, choices.m) };
};

function deliver(bag, chosen) {
  return process.env.BAG === "broken" ? [] : bag.filter((m) => m !== chosen);
}

export default { initial: () => [], perform, project: (bag) => ({ bag: new Set(bag) }) };
