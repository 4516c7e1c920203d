CREATE TABLE accounts (id int PRIMARY KEY, cents int CHECK (cents >= 0));
INSERT INTO accounts VALUES (0, 20), (1, 20), (2, 20), (3, 20), (4, 20);
CREATE TABLE registers (id int PRIMARY KEY, v int);
DELIMITER //
-- Transfers of the amount `ignored` are acknowledged, but not made. A refusal leaves the transaction open.
CREATE PROCEDURE transfer(source int, target int, amount int, ignored int, state text) BEGIN
  START TRANSACTION;
  SELECT sum(IF(id = source, cents, 0)) INTO @funds FROM accounts FOR UPDATE;
  UPDATE accounts SET cents = cents + amount WHERE id = target AND amount <> ignored;
  IF state = 'result' THEN SELECT @funds; END IF;
  IF @funds < amount AND state = 'own' THEN SIGNAL SQLSTATE 'U0001' SET MESSAGE_TEXT = 'no'; END IF;
  IF @funds < amount THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'no'; END IF;
  UPDATE accounts SET cents = cents - amount WHERE id = source AND amount <> ignored;
  COMMIT;
END//
CREATE FUNCTION moves(source int, target int, amount int, ignored int) RETURNS boolean DETERMINISTIC BEGIN
  SELECT sum(IF(id = source, cents, 0)) INTO @funds FROM accounts FOR UPDATE;
  UPDATE accounts SET cents = cents + IF(id = source, -amount, amount)
  WHERE id IN (source, target) AND amount <= @funds AND amount <> ignored;
  RETURN amount <= @funds;
END//
CREATE PROCEDURE checks() BEGIN
  SELECT id FROM accounts WHERE cents > 20;
  SELECT id FROM accounts WHERE cents < 0;
END//
DELIMITER ;
