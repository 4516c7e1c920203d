CREATE TABLE shipped (id bigserial PRIMARY KEY, number bigint NOT NULL);
