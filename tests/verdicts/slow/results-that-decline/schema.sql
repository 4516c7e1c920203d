CREATE TABLE jobs (n bigint);
