from deploy.dev.alembic_command import run_command

run_command()
