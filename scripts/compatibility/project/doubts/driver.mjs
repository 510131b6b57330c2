export default {
  initial: () => 0,
  perform: (at, { action, choices }) => {
    if (action === "Close") return at > 1 ? { world: 0 } : "too near";
    return at < 2 ? { world: at === 0 ? choices.to : 2 } : "too far";
  },
  project: (at) => ({ at }),
};
