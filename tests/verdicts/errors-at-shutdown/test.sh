# shellcheck shell=bash
# A worker that fails because we stop its dependency at the end of the run has done nothing wrong.
# shellcheck source=/dev/null
. applications/functions.sh
printf '%s\n' '[services.worker]' 'command = ["python3", "{manifest}/../worker.py"]' 'depends_on = ["api"]' \
  'replicas = 4' >>applications/orders.toml
sed -i '1a ask = ["api"]' applications/orders.toml
orders 0 correct --set workload.within_ms=200
expect_no_output 'traceback'
