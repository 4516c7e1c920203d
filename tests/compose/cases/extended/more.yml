services: {db: {image: db, command: [serve, "$$5"]}, worker: {image: db, profiles: [jobs]}}
