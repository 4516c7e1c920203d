#include "live/compose/logins.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <sstream>

#include "live/compose/compose_syntax.hpp"
#include "live/compose/service_texts.hpp"
#include "live/host/command_words.hpp"

namespace faultrig::live {
namespace {

std::string without_line_end(const std::string& text) {
  return text.substr(0, text.find_last_not_of("\r\n") + 1);
}

// The first of these variables that is set, directly or through NAME_FILE.
ServiceText first_variable(const std::vector<ServiceText>& texts,
                           std::initializer_list<const char*> names) {
  const auto text_of = [&](const std::string& source) {
    const auto found = std::ranges::find(texts, source, &ServiceText::source);
    return found == texts.end() ? std::string() : found->text;
  };
  for (const std::string name : names) {
    if (std::string value = text_of(name); !value.empty()) return {name, std::move(value)};
    const std::string stored = without_line_end(text_of(text_of(name + "_FILE")));
    if (!stored.empty()) return {name + "_FILE", stored};
  }
  return {};
}

// The database that a mounted script or a command creates.
std::string created_database(const std::vector<ServiceText>& texts) {
  for (const ServiceText& one : texts) {
    std::string lower = one.text;
    for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    for (const std::string_view start : {"create database if not exists ", "create database "}) {
      const std::size_t at = lower.find(start);
      if (at == std::string::npos) continue;
      const std::size_t name = lower.find_first_not_of(" `", at + start.size());
      const std::size_t end =
          lower.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-", name);
      if (name != end) return one.text.substr(name, end - name);
    }
  }
  return "";
}

class RedisLoginSearch {
 public:
  RedisLoginSearch(const ServicePlan& service, std::vector<ServiceLogin>& found)
      : service_(service), found_(found) {}

  void search() {
    const std::vector<ServiceText> texts = configuration_texts(service_);
    const ServiceText usual = first_variable(texts, {"VALKEY_PASSWORD", "REDIS_PASSWORD"});
    add("", usual.text, usual.source);
    search_words(service_.command.value_or(std::vector<std::string>()), "the command", 0);
    for (const auto& [source, text] : texts) {
      search_text(text, source, 0);
      const bool is_secret =
          source.starts_with("/run/secrets/") ||
          (source.find("PASS") != std::string::npos && !source.ends_with("_FILE"));
      if (is_secret) add("", without_line_end(text), source);
    }
  }

 private:
  void add(const std::string& user, const std::string& password, const std::string& source) {
    constexpr std::size_t max_logins = 20;
    const auto is_same = [&](const ServiceLogin& login) {
      return login.user == user && login.password == password;
    };
    if (password.empty() || found_.size() == max_logins || std::ranges::any_of(found_, is_same))
      return;
    found_.push_back({user, password, "", fmt::format("{} of {}", source, service_.name)});
  }

  // A shell in the container may replace variables in the word.
  void add_word(const std::string& user, const std::string& word, const std::string& source) {
    const VariableLookup inside = [&](const std::string& name) -> std::optional<std::string> {
      for (const auto& [variable, value] : service_.environment) {
        if (variable == name) return value;
      }
      return std::nullopt;
    };
    std::set<std::string> unset;
    try {
      add(user, expand_variables(word, inside, unset), source);
    } catch (const UsageError&) {  // then the dollar sign is part of the password
    }
    add(user, word, source);
  }

  void search_text(const std::string& text, const std::string& source, int depth) {
    constexpr int max_depth = 4;  // quotes within quotes
    std::istringstream lines(text);
    for (std::string line; depth < max_depth && std::getline(lines, line);) {
      const auto words = split_command(line);
      if (!words || words->size() < 2 || words->front().starts_with('#')) continue;
      search_words(*words, source, depth + 1);
    }
  }

  // "requirepass SECRET", and the rule "user NAME ... >SECRET".
  void search_words(const std::vector<std::string>& words, const std::string& source, int depth) {
    std::optional<std::string> user;
    for (std::size_t i = 0; i < words.size(); ++i) {
      const std::string& word = words[i];
      const std::string next = i + 1 < words.size() ? words[i + 1] : "";
      if (word == "requirepass" || word == "--requirepass") add_word("", next, source);
      if (word == "user" || word == "--user") user = next == "default" ? "" : next;
      if (user && word.starts_with('>')) add_word(*user, word.substr(1), source);
      search_text(word, source, depth);
    }
  }

  const ServicePlan& service_;
  std::vector<ServiceLogin>& found_;
};

}  // namespace

ServiceLogin sql_login(const ServicePlan& service, const std::string& protocol) {
  const std::vector<ServiceText> texts = configuration_texts(service);
  ServiceLogin login;
  ServiceText password;
  if (protocol == "postgres") {
    login.user =
        first_variable(texts, {"POSTGRES_USER", "POSTGRESQL_USERNAME", "POSTGRESQL_USER"}).text;
    login.database = first_variable(texts, {"POSTGRES_DB", "POSTGRESQL_DATABASE"}).text;
    // Only the official image creates a database named after the user.
    if (login.database.empty()) login.database = first_variable(texts, {"POSTGRES_USER"}).text;
    if (login.user.empty()) {
      login.user = first_variable(texts, {"PATRONI_SUPERUSER_USERNAME", "PGUSER_SUPERUSER"}).text;
    }
    password =
        first_variable(texts, {"POSTGRES_PASSWORD", "POSTGRESQL_PASSWORD",
                               "PATRONI_SUPERUSER_PASSWORD", "PGPASSWORD_SUPERUSER", "PGPASSWORD"});
  } else {
    login.database = first_variable(texts, {"MYSQL_DATABASE", "MARIADB_DATABASE"}).text;
    if (login.database.empty()) login.database = created_database(texts);
    password = first_variable(texts, {"MYSQL_ROOT_PASSWORD", "MARIADB_ROOT_PASSWORD"});
    if (password.text.empty()) {
      password = first_variable(texts, {"MYSQL_PASSWORD", "MARIADB_PASSWORD"});
      if (!password.text.empty())
        login.user = first_variable(texts, {"MYSQL_USER", "MARIADB_USER"}).text;
    }
  }
  login.password = password.text;
  if (!login.password.empty())
    login.source = fmt::format("{} of {}", password.source, service.name);
  return login;
}

std::vector<ServiceLogin> redis_logins(const Services& services, const ServicePlan& service) {
  std::vector<ServiceLogin> found;
  RedisLoginSearch(service, found).search();
  for (const ServicePlan& other : services.plans) RedisLoginSearch(other, found).search();
  return found;
}

}  // namespace faultrig::live
