"""Routes and schemas for custom notice templates."""
