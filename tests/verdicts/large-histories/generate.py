"""Prints a sequential EDN history of registers or lists, whose last read may be stale."""
import sys

workload, ending = sys.argv[1:]
lists = {}


def operation(process, f, asked, answered):
    for kind, value in ("invoke", asked), ("ok", answered):
        print(f"{{:type :{kind}, :f :{f}, :process {process}, :value {value}, :took {{:ms 1}}}}")


for number in range(1, 4001):
    key = number // 20
    values = lists.setdefault(key, [])
    values.append(number)
    is_stale = ending == "stale" and number == 3999
    shown = values[:-1] if is_stale else values
    if workload == "register":
        operation(0, "write", f"[{key} {number}]", f"[{key} {number}]")
        operation(1, "read", f"[{key} nil]", f"[{key} {shown[-1]}]")
    else:
        operation(0, "txn", f"[[:append {key} {number}]]", f"[[:append {key} {number}]]")
        operation(1, "txn", f"[[:r {key} nil]]", f"[[:r {key} {shown}]]")
