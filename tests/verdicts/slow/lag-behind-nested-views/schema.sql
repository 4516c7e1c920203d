CREATE TABLE events (n int);
CREATE TABLE projections AS SELECT 'totals' AS name, 0 AS pos;
CREATE VIEW behind AS SELECT name FROM projections WHERE pos < (SELECT least(count(*), 90) FROM events);
CREATE VIEW alerts AS SELECT name FROM behind;
CREATE VIEW dashboard AS SELECT name FROM alerts;
