from shared.db.migration_runner import run

run()
