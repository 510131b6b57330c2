# Installs the package and the plugin in the current directory, for scenarios.sh and endings.sh.
root=$here/../../..
mkdir -p node_modules/tla-conformance
cp -r "$root/dist" "$root/package.json" node_modules/tla-conformance
ln -s "$root/node_modules/vitest" "$root/node_modules/jiti" node_modules
cat >vitest.config.mjs <<'END'
import { conformance } from "tla-conformance/vitest";
const project = process.env.PROJECT;
export default { plugins: [conformance(project === "-" ? {} : { project })] };
END
unset VITEST FORCE_COLOR
run_vitest() { NO_COLOR=1 node node_modules/vitest/vitest.mjs run "$@"; }
