#include "checkers/models/versioned_register.hpp"

#include <fmt/format.h>

namespace faultrig {
namespace {

bool is_version_pair(const Value& value) {
  if (!value.is_list() || value.as_list().size() != 2) return false;
  const Value& version = value.as_list()[0];
  return version.is_nil() || (version.is_integer() && version.as_integer() >= 0);
}

std::optional<std::int64_t> version_in(const Value& pair) {
  const Value& version = pair.as_list()[0];
  return version.is_nil() ? std::nullopt : std::optional(version.as_integer());
}

}  // namespace

VersionedRegisterModel::VersionedRegisterModel(const Value& initial) {
  number_of({0, values_.number_of(initial)});
}

ModelState VersionedRegisterModel::number_of(const State& state) {
  const auto [at, is_new] =
      state_numbers_.try_emplace(state, static_cast<ModelState>(states_.size()));
  if (is_new) states_.push_back(state);
  return at->second;
}

VersionedRegisterModel::Access VersionedRegisterModel::read_access(const Operation& operation) {
  if (operation.outcome != Outcome::ok) return {};
  const Value& result = operation.output;
  if (!result.is_nil() && !is_version_pair(result)) {
    refuse_value(operation, "returns [version, value]", result);
  }
  Access access;
  if (!result.is_nil()) access.version = version_in(result);
  const Value value = result.is_nil() ? Value() : result.as_list()[1];
  if (value.is_nil() && access.version.value_or(0) == 0) {
    access.version = 0;
  } else {
    access.value = values_.number_of(value);
  }
  return access;
}

VersionedRegisterModel::Access VersionedRegisterModel::update_access(const Operation& operation) {
  if (!is_version_pair(operation.input)) {
    refuse_value(operation, "takes [version, value]", operation.input);
  }
  const Value& argument = operation.input.as_list()[1];
  const Value& result = operation.output;
  Access access;
  if (operation.f == "put") {
    const auto expected = version_in(operation.input);
    if (!expected) refuse_value(operation, "takes the version that it expects", operation.input);
    if (result == Value(false)) return {{}, expected, {}, {}};
    if (result == Value("absent")) return {0, expected, {}, {}};
    access.version = expected;
  } else if (is_version_pair(result)) {
    if (const auto created = version_in(result)) access.version = *created - 1;
  } else if (!result.is_nil()) {
    refuse_value(operation, "returns [version, value]", result);
  }
  if (operation.f != "cas") {
    access.written = values_.number_of(argument);
    return access;
  }
  if (!argument.is_list() || argument.as_list().size() != 2) {
    refuse_value(operation, "takes [version, [from, to]]", operation.input);
  }
  access.value = values_.number_of(argument.as_list()[0]);
  access.written = values_.number_of(argument.as_list()[1]);
  return access;
}

VersionedRegisterModel::Command VersionedRegisterModel::compile(const Operation& operation) {
  const std::string& f = operation.f;
  const bool is_read = f == "read" || f == "get";
  if (!is_read && f != "write" && f != "cas" && f != "put") {
    refuse_operation(operation, "versioned register", "read, write, cas and put");
  }
  const Access access = is_read ? read_access(operation) : update_access(operation);
  const auto [at, is_new] =
      access_numbers_.try_emplace(access, static_cast<std::uint32_t>(accesses_.size()));
  if (is_new) accesses_.push_back(access);
  return {at->second};
}

std::optional<ModelState> VersionedRegisterModel::step(ModelState state, const Command& command) {
  const auto [version, value] = states_[state];
  const Access& access = access_of(command);
  if (access.version.value_or(version) != version || access.not_version == version ||
      access.value.value_or(value) != value) {
    return std::nullopt;
  }
  return access.written ? number_of({version + 1, *access.written}) : state;
}

std::string VersionedRegisterModel::refusal(ModelState state, const Command& command) const {
  const std::int64_t version = states_[state].first;
  const Access& access = access_of(command);
  if (access.not_version == version) {
    return describe(state) + ", but a put that expected this version was refused";
  }
  if (access.version.value_or(version) != version) {
    return fmt::format("{}, but the operation found version {}", describe(state), *access.version);
  }
  if (!access.value) return "the operation is possible";
  return fmt::format("{}, but the operation found {}", describe(state),
                     words_for(values_.value_of(*access.value)));
}

std::string VersionedRegisterModel::describe(ModelState state) const {
  return fmt::format("the register holds {} at version {}",
                     words_for(values_.value_of(states_[state].second)), states_[state].first);
}

bool has_version_pairs(const History& history) {
  bool has_version = false;
  for (const Operation& operation : history.operations()) {
    const bool is_read = operation.f == "read";
    if (!is_read && operation.f != "write" && operation.f != "cas") return false;
    const bool is_pair = is_version_pair(operation.input) && !version_in(operation.input);
    if (!is_pair && !(is_read && operation.input.is_nil())) return false;
    // A cas of [nil, 1] is that of a plain register.
    if (operation.f == "cas" && !operation.input.as_list()[1].is_list()) return false;
    has_version = has_version ||
                  (is_pair && is_version_pair(operation.output) && version_in(operation.output));
  }
  return has_version;
}

}  // namespace faultrig
