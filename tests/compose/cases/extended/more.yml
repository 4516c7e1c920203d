services: {db: {image: db, command: [serve, "$$5"]}}
