"""Like etcd, it logs its position only when it starts."""
import list_store


def log_position(index):
    print("applied:", index, flush=True)


log_position(0)
list_store.run()
