services: {db: {image: redis, comand: redis-server --appendonly yes}}
#! unknown key `comand` in service db; did you mean `command`?
