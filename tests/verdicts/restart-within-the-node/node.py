import list_store


def start_raft(stored):
    for role, term in ("follower", 0), ("follower", stored), ("leader", stored + 1):
        print(f"became {role} at term {term}", flush=True)


start_raft(4)
list_store.run(lambda length: length == 5 and start_raft(5))
