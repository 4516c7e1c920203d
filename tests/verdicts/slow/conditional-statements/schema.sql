CREATE TABLE locks (name bigint PRIMARY KEY, owner bigint, token bigint DEFAULT 1);
CREATE TABLE jobs (n bigint, at timestamptz DEFAULT now());
