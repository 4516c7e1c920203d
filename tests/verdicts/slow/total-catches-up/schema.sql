CREATE TABLE jobs (n bigint, at timestamptz DEFAULT now());
