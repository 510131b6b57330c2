# Lets mypy check this package in the repository. The wheel has the client in its place.
from tla import Trace as Trace
