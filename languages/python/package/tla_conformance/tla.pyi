# Lets mypy check this package in the repository. The wheel has the client in its place.
from tla import Call as Call
from tla import Trace as Trace
from tla import _forks as _forks
from tla import _TraceFile as _TraceFile
from tla import _write_lock as _write_lock
