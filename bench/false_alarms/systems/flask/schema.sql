CREATE TABLE orders (id bigserial PRIMARY KEY, number bigint NOT NULL UNIQUE);
