"""Container deployment: images, setup jobs, and a demo that runs through the gateway."""
