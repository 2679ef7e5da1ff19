"""The lock that lets workers share a folder of downloads."""

from concurrent.futures import ThreadPoolExecutor, wait

from tests.support.downloads import lock_folder


def test_a_waiting_worker_does_not_create_the_folder(tmp_path):
    """The holder of the lock may delete an incomplete folder and create it again."""
    folder = tmp_path / "cache" / "packages"

    def use_folder():
        with lock_folder(folder):
            return folder.is_dir()

    with ThreadPoolExecutor() as threads, lock_folder(folder):
        folder.rmdir()
        waiting = threads.submit(use_folder)
        wait([waiting], timeout=0.05)
        assert not folder.exists()

    assert waiting.result()
