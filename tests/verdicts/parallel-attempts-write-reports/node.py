"""Reads are always wrong."""
import register_store

register_store.serve(wrong_reads=True)
