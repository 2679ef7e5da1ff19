"""The four services that store data, plus ``portal`` (the web UI) and ``signin``, which only call their APIs."""
