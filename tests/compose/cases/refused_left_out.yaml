services: {db: {image: x}, smoke-tests: {image: x}}
x-faultrig: {leave_out: [removed, smoke-test]}
#! names `smoke-test`, which is not a service of this file; did you mean `smoke-tests`?
