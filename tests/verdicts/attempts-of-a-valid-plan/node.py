"""Reads are wrong in the third run."""
import register_store

register_store.serve(wrong_reads=register_store.count_start() == 3)
