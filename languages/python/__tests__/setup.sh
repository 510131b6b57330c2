# Lays out the package in the current directory as the wheel does, for scenarios.sh and endings.sh.
python3 -m pytest --version || exit 77
cp -r "$here/../package/tla_conformance" .
cp "$here/../tla.py" tla_conformance
export TMPDIR=$PWD PYTEST_DISABLE_PLUGIN_AUTOLOAD=1
run_pytest() { python3 -m pytest -p tla_conformance.pytest_plugin --color=no -rN "$@"; }
