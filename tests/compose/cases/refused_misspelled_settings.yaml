services: {api: {image: mine}}
x-faultrigg: {ask: [api]}
#! unknown key `x-faultrigg`
