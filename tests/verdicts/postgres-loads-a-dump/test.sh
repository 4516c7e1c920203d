# shellcheck shell=bash
# A dump has a byte order mark, commands of psql, a DROP from --clean, owners that it does not create, and more data
# than fits on a command line. An SQL error in it is the headline.
require apt-get
{
  printf '\xef\xbb\xbf'
  cat <<'END'
--
-- PostgreSQL database dump
--
\restrict k1
DROP TABLE public.t;
SET SESSION AUTHORIZATION 'app';
-- Name: t; Type: TABLE; Schema: public; Owner: app
CREATE TABLE public.t (id integer);
RESET SESSION AUTHORIZATION;
CREATE TABLE public.notes (title text, body text DEFAULT 'a

b');
ALTER TABLE public.t OWNER TO "shop owner";
COPY public.notes (title) FROM stdin;
END
  printf 'été\n%.0s' {1..20000}
  printf '%s\n' '\.' '\unrestrict k1'
} >schema.sql
run=(faultrig run ./target.toml --clients 2 --rate 40 --duration 1s --faults none --seed 1)
PGPORT=1 PGOPTIONS='-c default_transaction_read_only=on' expect_exit 0 "${run[@]}"
sed -i '/^copies = /d' runs/latest/plan.toml # as earlier releases stored it
expect_exit 0 faultrig check runs/latest

printf 'CREATE TABLE t (id integer);\nCREATE TABEL notes (title text);\n' >schema.sql
expect_exit 3 "${run[@]}"
expect_output 'the setup of node db failed: schema.sql:2: ERROR: syntax error at or near "TABEL"'
