CREATE TABLE orders (n bigint, is_done boolean DEFAULT false, at timestamptz DEFAULT now(), leased timestamptz);
CREATE TABLE stats (id integer, total bigint, ticks bigint);
INSERT INTO stats VALUES (7, 0, 0);
