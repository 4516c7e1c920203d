CREATE TABLE jobs (id bigint GENERATED ALWAYS AS IDENTITY (START 20), n bigint);
CREATE TABLE kv (k bigint PRIMARY KEY, v bigint);
