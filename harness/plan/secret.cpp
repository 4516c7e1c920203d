#include "harness/plan/secret.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <optional>

#include "harness/cache_folder.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '.';
}

// "X-Api-Key" gives "_x_api_key".
std::string snake_case_name(std::string_view name) {
  std::string result = "_";
  for (const unsigned char c : name) {
    result += std::isalnum(c) != 0 ? static_cast<char>(std::tolower(c)) : '_';
  }
  return result;
}

constexpr std::size_t min_secret_digits = 8;

// Only the end of a name counts, because `password_file` and `token_ttl` are not secret. A short
// number called `token` is a credential only for clients; elsewhere it is a count or a switch.
bool is_secret_name(std::string_view name, bool is_number) {
  constexpr std::string_view passwords[] = {"password", "passwd", "passphrase", "requirepass",
                                            "masterauth"};
  constexpr std::string_view others[] = {"secret",      "token",       "authorization", "apikey",
                                         "api_key",     "access_key",  "secret_key",    "_pass",
                                         "credentials", "private_key", "_pwd"};
  const std::string plain = snake_case_name(name);
  const auto ends_it = [&](std::string_view ending) { return plain.ends_with(ending); };
  if (std::ranges::any_of(passwords, ends_it)) return true;
  return (!is_number || name.starts_with("client.")) && std::ranges::any_of(others, ends_it);
}

// `{password}` is a placeholder, and `{secret:NAME}` a reference to a secret.
bool is_placeholder(std::string_view text) {
  const std::size_t name_end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_", 1);
  return text.find("{env:") != text.npos || text.find("{secret:") != text.npos ||
         (text.starts_with('{') && text.ends_with('}') &&
          (name_end == text.size() - 1 || text[name_end] == ':'));
}

struct SecretSpan {
  std::size_t begin = 0, end = 0;
};

// `at` is the position of "://".
std::optional<SecretSpan> password_of_url(std::string_view text, std::size_t at) {
  const std::size_t begin = at + 3;
  const std::string_view rest = text.substr(begin);
  const std::string_view authority = rest.substr(0, rest.find_first_of("/ \t\n\"'"));
  const std::size_t host = authority.rfind('@'), colon = authority.find(':');
  if (host == authority.npos || colon > host) return std::nullopt;
  return SecretSpan{begin + colon + 1, begin + host};
}

// `at` is the position of the sign or the space in "password=x" or "--password x".
std::optional<SecretSpan> value_after_name(std::string_view text, std::size_t at) {
  std::size_t start = at;
  while (start > 0 && is_name_character(text[start - 1])) --start;
  const std::string_view name = text.substr(start, at - start);
  if (text[at] == ' ' && (!name.starts_with("--") || text.substr(at + 1).starts_with('-'))) {
    return std::nullopt;
  }
  if (!is_secret_name(name, false)) return std::nullopt;
  const auto is_quote = [&](std::size_t i) {
    return i < text.size() && (text[i] == '\'' || text[i] == '"');
  };
  std::size_t begin = at + 1;
  std::string_view ends = " \t\n&;\"'";
  if (is_quote(begin)) {
    ends = text.substr(begin++, 1);
  } else if (start > 0 && is_quote(start - 1)) {
    ends = text.substr(start - 1, 1);
  }
  const std::size_t end = std::min(text.find_first_of(ends, begin), text.size());
  const bool is_number =
      text.find_first_not_of("0123456789", begin) >= end && end - begin < min_secret_digits;
  if (!is_secret_name(name, is_number)) return std::nullopt;
  return SecretSpan{begin, end};
}

Value replace_secrets_in_list(std::string_view key, const Value::List& items,
                              const SecretReplacer& replace) {
  Value::List result;
  std::string_view flag;  // the previous item, if this one may be its argument
  for (const Value& item : items) {
    const std::string_view text = item.is_string() ? item.as_string() : std::string_view();
    const bool is_argument = !flag.empty() && !text.starts_with('-');
    result.push_back(replace_secrets(is_argument ? flag : key, item, replace));
    flag = text.starts_with("--") && text.find('=') == text.npos ? text : std::string_view();
  }
  return Value(std::move(result));
}

constexpr std::string_view reference_start = "{secret:";

bool is_secret_variable(std::string_view source) {
  return source.starts_with("FAULTRIG_CLIENT_") || source.starts_with("FAULTRIG_TARGET_") ||
         source.starts_with("FAULTRIG_RUN_");
}

bool is_secret_file(const std::filesystem::path& source) {
  return source.filename() == "secret" &&
         source.parent_path().parent_path().filename() == "secrets";
}

std::string replace_references(std::string_view text,
                               const std::function<std::string(const std::string&)>& replace) {
  std::string result;
  while (true) {
    const std::size_t begin = text.find(reference_start), end = text.find('}', begin);
    if (end == text.npos) return result.append(text);
    const std::size_t name = begin + reference_start.size();
    const std::string source(text.substr(name, end - name));
    result += text.substr(0, begin);
    const bool is_reference = is_secret_variable(source) || is_secret_file(source);
    result += is_reference ? replace(source) : secret_reference(source);
    text.remove_prefix(end + 1);
  }
}

std::string secret_at(const std::string& source) {
  if (is_secret_file(source)) {
    if (std::filesystem::is_regular_file(source)) return read_file(source);
    throw UsageError(fmt::format("the plan needs the secret in {}, which does not exist", source),
                     "secrets are not stored with a run, so give this one again");
  }
  if (const std::optional<std::string> value = find_secret_variable(source)) return *value;
  throw UsageError(
      fmt::format("the plan needs the environment variable {}, which is not set",
                  secret_variable_name(source)),
      "secrets are not stored with a run, so set that variable to give this one again");
}

Value revealed_value(const Value& value) {
  return with_strings_changed(value,
                              [](const std::string& text) { return with_secrets_revealed(text); });
}

void set_in_place(Options& options, const std::string& name, Value value) {
  const SourcePlace place = options.place(name);
  Options one(place.file, options.table());
  one.set(name, std::move(value), place.line, place.column);
  options.take(one);
}

}  // namespace

Value replace_secrets(std::string_view key, const Value& value, const SecretReplacer& replace) {
  if (value.is_list()) return replace_secrets_in_list(key, value.as_list(), replace);
  if (value.is_map()) {
    Value::Map fields = value.as_map();
    for (auto& [name, field] : fields) {
      const bool is_login = key.ends_with("headers") && is_secret_header(name) &&
                            field.is_string() && field.as_string().find('{') == std::string::npos;
      field = replace_secrets(is_login ? "password" : name, field, replace);
    }
    return Value(std::move(fields));
  }
  if (value.is_nil() || value.kind() == Value::Kind::boolean) return value;
  const std::string text = value.is_string() ? value.as_string() : value.to_string();
  const bool is_literal = key.starts_with("client.") || !is_placeholder(text);
  if (is_secret_name(key, !value.is_string() && text.size() < min_secret_digits) && !text.empty() &&
      is_literal) {
    return Value(replace(Secret(text)));
  }
  return value.is_string() ? Value(replace_secrets(text, replace)) : value;
}

std::string replace_secrets(std::string_view text, const SecretReplacer& replace) {
  std::string result;
  std::size_t copied = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::optional<SecretSpan> span;
    if (text.substr(at).starts_with("://")) span = password_of_url(text, at);
    if (text[at] == '=' || text[at] == ' ') span = value_after_name(text, at);
    if (!span || span->begin == span->end) continue;
    const std::string_view found = text.substr(span->begin, span->end - span->begin);
    if (is_placeholder(found)) continue;
    result += text.substr(copied, span->begin - copied);
    result += replace(Secret(std::string(found)));
    copied = at = span->end;
  }
  result += text.substr(copied);
  return result;
}

Value with_strings_changed(const Value& value,
                           const std::function<std::string(const std::string&)>& change) {
  if (value.is_list()) {
    Value::List items = value.as_list();
    for (Value& item : items) item = with_strings_changed(item, change);
    return Value(std::move(items));
  }
  if (value.is_map()) {
    Value::Map fields = value.as_map();
    for (auto& [name, field] : fields) field = with_strings_changed(field, change);
    return Value(std::move(fields));
  }
  return value.is_string() ? Value(change(value.as_string())) : value;
}

std::vector<Secret> secrets_in(std::string_view key, const Value& value) {
  std::vector<Secret> found;
  replace_secrets(key, value, [&](const Secret& secret) {
    found.push_back(secret);
    return std::string();
  });
  return found;
}

std::string secret_stars(const Secret& /*secret*/) { return "***"; }

bool is_secret_header(std::string_view name) {
  constexpr std::string_view words[] = {"auth",  "cookie",  "token",  "secret",
                                        "passw", "api_key", "apikey", "access_key"};
  const std::string plain = snake_case_name(name);
  return std::ranges::any_of(words,
                             [&](std::string_view word) { return plain.find(word) != plain.npos; });
}

std::filesystem::path secrets_folder() { return cache_folder() / "secrets"; }

std::string secret_variable_name(const std::string& name) {
  return is_secret_variable(name) ? name.substr(0, name.find('@')) : name;
}

std::optional<std::string> find_secret_variable(const std::string& name) {
  const std::string variable = secret_variable_name(name);
  // NOLINTNEXTLINE(concurrency-mt-unsafe): it is changed only before threads start
  if (const char* const value = std::getenv(variable.c_str())) return value;
  const std::string id = name.substr(std::min(name.size(), variable.size() + 1));
  if (id.empty() || id.find_first_not_of("0123456789abcdef") != std::string::npos) return {};
  const std::filesystem::path file = secrets_folder() / id / "secret";
  std::error_code unreadable;
  if (!std::filesystem::is_regular_file(file, unreadable)) return {};
  return read_file(file);
}

std::string secret_reference(const std::string& source) {
  return fmt::format("{}{}}}", reference_start, source);
}

Value stored_choice(const VariedOption& option, const Value& choice) {
  if (secrets_in(option.name, choice).empty()) return choice;
  const auto index = std::ranges::find(option.choices, choice) - option.choices.begin();
  return Value(fmt::format("{{vary:{}}}", index + 1));
}

std::string with_secrets_revealed(std::string_view text) {
  return replace_references(text, secret_at);
}

Options with_secrets_revealed(Options options) {
  const Options given = options;
  for (const auto& [name, entry] : given.entries()) {
    Value value = revealed_value(entry.value);
    if (value != entry.value) set_in_place(options, name, std::move(value));
  }
  return options;
}

Options revealed_target_options(const RunPlan& plan, const TargetManifest& manifest) {
  Options options = manifest.options;
  std::vector<std::string> known;
  for (const auto& [name, entry] : options.entries()) known.push_back(name);
  plan.target_options.expect_only(known);
  options.take(with_secrets_revealed(plan.target_options));
  for (const VariedOption& option : manifest.varied) {
    const Value given = options.entries().at(option.name).value;
    for (const Value& choice : option.choices) {
      if (stored_choice(option, choice) == given) set_in_place(options, option.name, choice);
    }
  }
  return options;
}

std::vector<std::string> secret_files(const RunPlan& plan) {
  std::vector<std::string> files;
  const auto collect = [&](const std::string& text) {
    return replace_references(text, [&](const std::string& source) {
      if (is_secret_file(source)) files.push_back(source);
      return source;
    });
  };
  collect(plan.target);
  for (const Options* options : {&plan.target_options, &plan.client_options}) {
    for (const auto& [name, entry] : options->entries()) with_strings_changed(entry.value, collect);
  }
  return files;
}

}  // namespace faultrig
