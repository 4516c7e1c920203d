#include "harness/sim/trace_digest.hpp"

#include <fmt/format.h>

#include <bit>
#include <type_traits>

namespace faultrig::sim {

namespace {

template <typename Kind, typename... Kinds>
constexpr std::uint64_t index_in(const std::variant<Kinds...>*) {
  std::uint64_t index = 0;
  static_cast<void>(((std::is_same_v<Kind, Kinds> || (++index, false)) || ...));
  return index;
}
template <typename Kind>
constexpr std::uint64_t index_of = index_in<Kind>(static_cast<const Effect*>(nullptr));

}  // namespace

[[gnu::flatten, gnu::noinline]] void TraceDigest::fold(const Value& value) {
  fold(static_cast<std::uint64_t>(value.kind()));
  switch (value.kind()) {
    case Value::Kind::nil:
      return;
    case Value::Kind::boolean:
      return fold(static_cast<std::uint64_t>(value.as_boolean()));
    case Value::Kind::integer:
      return fold(static_cast<std::uint64_t>(value.as_integer()));
    case Value::Kind::real:
      if (value.as_exact() != nullptr) return fold(std::string_view(value.to_string()));
      return fold(std::bit_cast<std::uint64_t>(value.as_real()));
    case Value::Kind::string:
      return fold(std::string_view(value.as_string()));
    case Value::Kind::list:
      fold(static_cast<std::uint64_t>(value.as_list().size()));
      for (const Value& item : value.as_list()) fold(item);
      return;
    case Value::Kind::map:
      fold(static_cast<std::uint64_t>(value.as_map().size()));
      for (const auto& [key, field] : value.as_map()) {
        fold(std::string_view(key));
        fold(field);
      }
      return;
  }
}

void TraceDigest::fold(const Message& message) {
  fold(std::string_view(message.dest));
  if (message.native != nullptr) {
    fold(message.native->digest());
  } else {
    fold(message.body);
  }
}

void TraceDigest::fold(const Effect& effect, const std::vector<NodeName>& nodes) {
  if (const auto* send = std::get_if<PeerSendEffect>(&effect)) {
    TraceDigest sum = *this;  // which stays in a register
    sum.fold(index_of<SendEffect>);
    sum.fold(std::string_view(nodes[static_cast<std::size_t>(send->to)]));
    sum.fold(send->body->digest());
    *this = sum;
    return;
  }
  if (const auto* trace = std::get_if<NumbersEffect>(&effect)) {
    TraceDigest sum = *this;
    sum.fold(index_of<TraceEffect>);
    sum.fold(trace->event);
    sum.fold(static_cast<std::uint64_t>(Value::Kind::map));
    sum.fold(static_cast<std::uint64_t>(trace->count));
    for (std::size_t i = 0; i < trace->count; ++i) {
      sum.fold(trace->numbers[i].name);
      sum.fold(static_cast<std::uint64_t>(Value::Kind::integer));
      sum.fold(static_cast<std::uint64_t>(trace->numbers[i].number));
    }
    *this = sum;
    return;
  }
  fold(static_cast<std::uint64_t>(effect.index()));
  if (const auto* send = std::get_if<SendEffect>(&effect)) {
    fold(send->message);
  } else if (const auto* set = std::get_if<SetTimerEffect>(&effect)) {
    fold(static_cast<std::uint64_t>(set->timer));
    fold(static_cast<std::uint64_t>(set->after.count()));
  } else if (const auto* cancel = std::get_if<CancelTimerEffect>(&effect)) {
    fold(static_cast<std::uint64_t>(cancel->timer));
  } else if (const auto* write = std::get_if<DiskWrite>(&effect)) {
    fold(write->id);
    fold(static_cast<std::uint64_t>(write->kind) * 2 + (write->sync ? 1 : 0));
    fold(std::string_view(write->file));
    fold(std::string_view(write->bytes));
  } else if (const auto* trace = std::get_if<TraceEffect>(&effect)) {
    fold(std::string_view(trace->event));
    fold(trace->fields);
  }
}

std::string TraceDigest::text() const { return fmt::format("{:016x}", state_); }

}  // namespace faultrig::sim
