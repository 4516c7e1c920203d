#include "harness/plan/secret_references.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <functional>

#include "harness/plan/secret.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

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
  // NOLINTNEXTLINE(concurrency-mt-unsafe): it is changed only before threads start
  if (const char* const value = std::getenv(source.c_str())) return value;
  throw UsageError(
      fmt::format("the plan needs the environment variable {}, which is not set", source),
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
