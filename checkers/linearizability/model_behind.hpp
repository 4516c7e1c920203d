// Adapts a concrete model type to AnyModel.
#pragma once

#include <cstddef>
#include <cstring>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include "checkers/linearizability/any_model.hpp"
#include "checkers/models/collection.hpp"
#include "checkers/models/list.hpp"
#include "checkers/models/set.hpp"

namespace faultrig {

template <Model M>
inline constexpr CollectionKind collection_kind = CollectionKind::none;
template <>
inline constexpr CollectionKind collection_kind<FifoQueueModel> = CollectionKind::fifo_queue;
template <>
inline constexpr CollectionKind collection_kind<StackModel> = CollectionKind::stack;
template <>
inline constexpr CollectionKind collection_kind<UnorderedQueueModel> =
    CollectionKind::unordered_queue;
template <>
inline constexpr CollectionKind collection_kind<ListModel> = CollectionKind::list;
template <>
inline constexpr CollectionKind collection_kind<SetModel> = CollectionKind::set;

// These convert a command to the input of the algorithms in fast/, without its times.
CollectionOperation collection_operation(const CollectionModel& model,
                                         const CollectionModel::Command& command);
CollectionOperation collection_operation(const SetModel& model, const SetModel::Command& command);
CollectionOperation collection_operation(const ListModel& model, const ListModel::Command& command);

// Implements AnyModel by forwarding to an M, with defaults for the optional functions.
template <Model M>
class ModelAdapter final : public AnyModel {
 public:
  template <typename... Arguments>
  explicit ModelAdapter(const Arguments&... arguments) : model_(arguments...) {}

  Command compile(const Operation& operation) override { return packed(model_.compile(operation)); }
  ModelState initial() const override { return model_.initial(); }
  std::optional<ModelState> step(ModelState state, const Command& command) override {
    return model_.step(state, unpacked(command));
  }
  std::optional<ModelState> step_within(ModelState state, const Command& command,
                                        std::int64_t invoked_at, std::int64_t deadline) override {
    if constexpr (requires {
                    model_.step_within(state, unpacked(command), invoked_at, deadline);
                  }) {
      return model_.step_within(state, unpacked(command), invoked_at, deadline);
    } else {
      return model_.step(state, unpacked(command));
    }
  }
  // Returns whether the model's transitions depend on when an operation was invoked.
  bool cares_when() const override {
    if constexpr (requires { model_.cares_when(); }) {
      return model_.cares_when();
    } else {
      return false;
    }
  }
  bool is_pure(const Command& command) const override { return model_.is_pure(unpacked(command)); }
  bool is_blind(const Command& command) const override {
    return model_.is_blind(unpacked(command));
  }
  bool remembers_only_last_write() const override { return model_.remembers_only_last_write(); }
  // Returns the only state in which the command is legal; nullopt if the model names none.
  std::optional<ModelState> observed(const Command& command) const override {
    return model_.observed(unpacked(command));
  }
  // Returns the state after a mutation if that is always the same, and nullopt otherwise.
  std::optional<ModelState> written(const Command& command) const override {
    return model_.written(unpacked(command));
  }
  std::optional<std::uint32_t> element(const Command& command) const override {
    return model_.element(unpacked(command));
  }
  std::string refusal(ModelState state, const Command& command) const override {
    return model_.refusal(state, unpacked(command));
  }
  std::string describe(ModelState state) const override { return model_.describe(state); }
  std::size_t bytes() const override { return model_.bytes(); }

  // For a cas that reported a mismatch, returns the one state in which it is impossible.
  std::optional<ModelState> excluded(const Command& command) const override {
    if constexpr (requires { model_.excluded(unpacked(command)); }) {
      return model_.excluded(unpacked(command));
    } else {
      return std::nullopt;
    }
  }
  // For an append to a register, returns the interned number of the suffix.
  std::optional<ModelState> appended(const Command& command) const override {
    if constexpr (requires { model_.appended(unpacked(command)); }) {
      return model_.appended(unpacked(command));
    } else {
      return std::nullopt;
    }
  }
  const Value& value_of(ModelState state) const override {
    static const Value nil;
    if constexpr (requires { model_.value_of(state); }) {
      return model_.value_of(state);
    } else {
      return nil;
    }
  }
  // Returns a message about responses that could be checked only in part, or an empty string.
  std::string complaint() const override {
    if constexpr (requires { model_.complaint(); }) {
      return model_.complaint();
    } else {
      return "";
    }
  }

  ObjectParts parts() const override {
    if constexpr (has_parts) {
      return model_.parts();
    } else {
      return {};
    }
  }
  void add_accesses(const Command& command, std::vector<PartAccess>& accesses) const override {
    if constexpr (has_parts) model_.add_accesses(unpacked(command), accesses);
  }

  std::int64_t part_in(ModelState state, std::uint32_t part) const override {
    if constexpr (requires { model_.part_in(state, part); }) {
      return model_.part_in(state, part);
    } else {
      return 0;
    }
  }

  CollectionKind collection() const override { return collection_kind<M>; }
  bool starts_empty() const override {
    if constexpr (is_collection) {
      return model_.content(model_.initial()).empty();
    } else {
      return true;
    }
  }
  std::span<const std::uint32_t> contents(ModelState state) const override {
    if constexpr (is_collection) {
      return model_.content(state);
    } else {
      return {};
    }
  }
  CollectionOperation as_collection(const Command& command) const override {
    if constexpr (is_collection) {
      return collection_operation(model_, unpacked(command));
    } else {
      return {};
    }
  }

  // Packs a command member by member, so that padding is zero and equal commands compare equal.
  static Command packed(const typename M::Command& command) {
    Command words{};
    const auto* begin = reinterpret_cast<const std::byte*>(&command);
    const auto keep = [&](const auto&... members) {
      (std::memcpy(reinterpret_cast<std::byte*>(words.words.data()) +
                       (reinterpret_cast<const std::byte*>(&members) - begin),
                   &members, sizeof(members)),
       ...);
    };
    if constexpr (requires { Own{Anything{}, Anything{}, Anything{}}; }) {
      const auto& [first, second, third] = command;
      keep(first, second, third);
    } else if constexpr (requires { Own{Anything{}, Anything{}}; }) {
      const auto& [first, second] = command;
      keep(first, second);
    } else {
      const auto& [only] = command;
      keep(only);
    }
    return words;
  }

 private:
  using Own = typename M::Command;
  // Stands for a member of any type, to count the members of a command.
  struct Anything {
    template <typename Member>
    operator Member() const;
  };
  static constexpr bool has_parts = requires(const M& model) { model.parts(); };
  static constexpr bool is_collection = collection_kind<M> != CollectionKind::none;
  static_assert(std::is_trivially_copyable_v<Own> && sizeof(Own) <= sizeof(Command));

  // Restores the model's own command from the machine words that `packed` made of it.
  static Own unpacked(const Command& words) {
    Own command;
    std::memcpy(&command, &words, sizeof(Own));
    return command;
  }

  M model_;
};

// Creates an M behind the AnyModel interface. `name` is passed on only if M takes one.
template <Model M>
std::unique_ptr<AnyModel> make_model(const std::string& name, const Value& initial) {
  if constexpr (std::is_constructible_v<M, const std::string&, const Value&>) {
    return std::make_unique<ModelAdapter<M>>(name, initial);
  } else {
    return std::make_unique<ModelAdapter<M>>(initial);
  }
}

}  // namespace faultrig
