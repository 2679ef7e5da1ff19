"""The main job: a case result travels from the cases service, over RabbitMQ, to every member."""
