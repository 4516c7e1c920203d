"""A correct store."""
import register_store

register_store.serve()
