"""The scenarios of ``gongyue demo`` and of the example association. They use the suite over HTTP."""
