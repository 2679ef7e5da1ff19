"""Response models, cache headers and downloads."""
