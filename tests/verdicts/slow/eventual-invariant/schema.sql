CREATE TABLE kv (k integer PRIMARY KEY, v integer);
