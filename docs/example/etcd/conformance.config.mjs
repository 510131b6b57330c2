import { execFileSync } from "node:child_process";
import path from "node:path";

/** etcd's Raft library, at the version in go.mod. It is downloaded if necessary, and includes its spec. */
const library = JSON.parse(
  execFileSync("go", ["mod", "download", "-json", "go.etcd.io/raft/v3"], {
    cwd: import.meta.dirname,
    encoding: "utf8",
  }),
);

export default {
  name: "etcd",
  spec: "Turns.tla",
  cfg: "TwoServers.cfg",
  models: {
    "OneServer.cfg": { replay: true },
    "Restarts.cfg": { replay: true },
    "TwoServers.cfg": { replay: true },
    "ThreeServers.cfg": { replay: true },
  },
  libraries: ["library", path.join(library.Dir, "tla")],
  actionNames: "inner",
  driver: { command: ["go", "run", "."], timeout: 60_000 },
};
