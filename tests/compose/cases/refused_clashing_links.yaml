services:
  db1: {image: mine}
  db2: {image: mine}
  api1: {image: mine, links: ["db1:database"]}
  api2: {image: mine, links: ["db2:database"]}
#! `database` is a name of both db1 and db2
