services: {api: {image: mine}}
x-faultrig: {invariants: {none: SELECT 1}}
#! cannot have `x-faultrig.invariants`
