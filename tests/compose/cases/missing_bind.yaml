services:
  web:
    image: web
    volumes: ["./missing.conf:/etc/web.conf", "./new_data:/data"]
#= cases nodes: web
#= web image: web
#= web folder: ./missing.conf -> /etc/web.conf
#= web folder: ./new_data -> /data
#= note 4: missing.conf does not exist, so web gets an empty folder at /etc/web.conf
