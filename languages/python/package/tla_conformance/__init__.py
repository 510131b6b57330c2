"""The tla-conformance command, its pytest plugin, and the Python client `tla`."""
