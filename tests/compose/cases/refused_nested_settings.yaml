services: {api: {image: mine, x-faultrig: {faults: false, ask: [api]}}}
#! `x-faultrig.ask` is inside service api
