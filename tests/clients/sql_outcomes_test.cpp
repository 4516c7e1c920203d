// What errors of databases mean, told by servers that speak just enough of their protocols.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "live/clients/catalog.hpp"
#include "live/clients/outcomes/outcomes.hpp"
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

// A code, and what the client is to make of it.
struct ToldError {
  std::string code;
  std::string expected;
};

std::string shown(const std::string& told) {
  const std::int64_t code = parse_code(told);
  return code < 0 ? told : fmt::format("{}", code);
}

// A code that the row is about; those of PostgreSQL and MySQL have five signs.
std::vector<ToldError> errors_in(OutcomeTable table) {
  std::vector<ToldError> errors;
  for (const OutcomeRow& row : table) {
    std::string code(row.code);
    std::ranges::replace(code, 'x', '9');
    const bool is_open = row.meaning == Meaning::unknown;
    errors.push_back(
        {code, is_open ? "broken" : fmt::format("{}", static_cast<int>(error_of(row.meaning)))});
  }
  return errors;
}

const ClientProtocol& protocol(const std::string& name) {
  const auto& all = client_protocols();
  return *std::ranges::find(all, name, &ClientProtocol::name);
}

// Writes until every error was told; each begins with `serve` anew where the client had to.
void expect_meanings(const std::string& name, const std::vector<ToldError>& errors,
                     const std::function<void(Peer&, const std::function<ToldError()>&)>& serve) {
  if (protocol(name).make == nullptr) GTEST_SKIP() << "this build has no clients for " << name;
  std::size_t next = 0;
  LoopbackServer server([&](Peer& peer, int) { serve(peer, [&] { return errors.at(next++); }); });
  AskingClient client(protocol(name).make(settings_for(server)), server);
  const Value write = Value::map({{"type", "write"}, {"key", 1}, {"value", 7}});
  for (const ToldError& error : errors) {
    EXPECT_EQ(shown(client.told(write)), error.expected) << error.code;
  }
}

// --- PostgreSQL, version 3 of its protocol ---

std::string big_endian(std::uint32_t number, int bytes) {
  std::string text;
  for (int i = bytes - 1; i >= 0; --i) text += static_cast<char>(number >> (8 * i));
  return text;
}

std::uint32_t number_in(const std::string& bytes) {
  std::uint32_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

std::string postgres_message(char kind, const std::string& content) {
  return kind + big_endian(static_cast<std::uint32_t>(content.size() + 4), 4) + content;
}

void speak_postgres(Peer& peer, const std::function<ToldError()>& next_error) {
  using namespace std::string_literals;
  const std::string ready = postgres_message('Z', "I");
  for (;;) {
    const std::string login = peer.read_bytes(4);
    if (login.size() < 4) return;
    peer.read_bytes(number_in(login) - 4);
    if (number_in(login) != 8) break;
    peer.write("N");  // declines a request for encryption
  }
  peer.write(postgres_message('R', big_endian(0, 4)) + ready);
  while (peer.read_bytes(1) == "Q") {
    const std::string statement = peer.read_bytes(number_in(peer.read_bytes(4)) - 4);
    if (statement.find("faultrig_ready") != std::string::npos) {  // one row: 1
      peer.write(postgres_message('T', big_endian(1, 2) + "n\0"s + big_endian(0, 4) +
                                           big_endian(0, 2) + big_endian(25, 4) +
                                           big_endian(0xFFFF, 2) + big_endian(0, 4) +
                                           big_endian(0, 2)) +
                 postgres_message('D', big_endian(1, 2) + big_endian(1, 4) + "1") +
                 postgres_message('C', "SELECT 1\0"s) + ready);
      continue;
    }
    const std::string code = next_error().code;
    peer.write(
        postgres_message('E', "SERROR\0VERROR\0C"s.append(code).append("\0Msome words\0\0"s)) +
        ready);
  }
}

TEST(PostgresOutcomes, are_those_of_the_table) {
  std::vector<ToldError> errors = errors_in(postgres_outcomes());
  for (const char* open : {"40003", "08007", "08006", "58030", "57P01", "XX000", "CR000"}) {
    errors.push_back({open, "broken"});
  }
  for (const char* certain : {"23505", "25006", "42P01"}) errors.push_back({certain, "14"});
  expect_meanings("postgres", errors, speak_postgres);
}

// --- MySQL ---

std::string little_endian(std::uint32_t number, int bytes) {
  std::string text = big_endian(number, bytes);
  std::ranges::reverse(text);
  return text;
}

std::string mysql_packet(int number, const std::string& content) {
  return little_endian(static_cast<std::uint32_t>(content.size()), 3) + static_cast<char>(number) +
         content;
}

std::string read_mysql(Peer& peer) {
  std::string size = peer.read_bytes(4).substr(0, 3);
  std::ranges::reverse(size);
  return peer.read_bytes(number_in(size));
}

// An error number of the server; a code of five signs is an SQLSTATE with a number of no row.
std::string mysql_error(const std::string& code) {
  const bool is_state = code.size() == 5;
  const int number = is_state ? 1'999 : std::stoi(code);
  return '\xFF' + little_endian(static_cast<std::uint32_t>(number), 2) + '#' +
         (is_state ? code : "HY000") + "some words";
}

void speak_mysql(Peer& peer, const std::function<ToldError()>& next_error) {
  using namespace std::string_literals;
  const std::string fine = "\0\0\0\2\0\0\0"s, end = "\xFE\0\0\2\0"s;
  constexpr std::uint32_t version_41_with_plugins_and_databases = 0x00088209;
  const std::string abilities = little_endian(version_41_with_plugins_and_databases, 4);
  peer.write(mysql_packet(0,
                          "\x0A"
                          "5.7.0\0"s +
                              little_endian(1, 4) + "12345678\0"s + abilities.substr(0, 2) +
                              "\x21" + little_endian(2, 2) + abilities.substr(2) + "\x15" +
                              std::string(10, '\0') + "123456789012\0mysql_native_password\0"s));
  read_mysql(peer);
  peer.write(mysql_packet(2, fine));
  for (std::string asked; !(asked = read_mysql(peer)).empty() && asked[0] == '\3';) {
    if (asked.find("faultrig_ready") != std::string::npos) {
      const std::string column = "\3def\0\0\0\1n\0\x0C\x21\0\xFF\0\0\0\xFD\0\0\0\0\0"s;
      peer.write(mysql_packet(1, "\1") + mysql_packet(2, column) + mysql_packet(3, end) +
                 mysql_packet(4,
                              "\1"
                              "1") +
                 mysql_packet(5, end));
      continue;
    }
    const bool is_write = asked.find("faultrig_register") != std::string::npos;
    peer.write(mysql_packet(1, is_write ? mysql_error(next_error().code) : fine));
  }
}

TEST(MysqlOutcomes, are_those_of_the_table) {
  std::vector<ToldError> errors = errors_in(mysql_outcomes());
  for (const char* open : {"1053", "1105", "1180", "1196", "1317", "1927", "3024", "08S01"}) {
    errors.push_back({open, "broken"});
  }
  errors.push_back({"23000", "14"});
  expect_meanings("mysql", errors, speak_mysql);
}

}  // namespace
}  // namespace faultrig::live
