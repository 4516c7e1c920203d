#include "harness/node/node.hpp"

#include <algorithm>
#include <utility>

namespace faultrig {

[[gnu::flatten]] void Effects::send(Message message) {
  effects_.emplace_back(SendEffect{std::move(message)});
}

[[gnu::flatten]] void Effects::send(NodeNumber from, NodeNumber to,
                                    std::shared_ptr<const NativeBody> body) {
  effects_.emplace_back(std::in_place_type<PeerSendEffect>, from, to, std::move(body));
}

[[gnu::flatten]] void Effects::set_timer(TimerId timer, std::chrono::nanoseconds after) {
  effects_.emplace_back(SetTimerEffect{timer, after});
}

void Effects::cancel_timer(TimerId timer) { effects_.emplace_back(CancelTimerEffect{timer}); }

[[gnu::flatten]] void Effects::persist(DiskWrite write) { effects_.emplace_back(std::move(write)); }

void Effects::trace(std::string event, Value::Map fields) {
  effects_.emplace_back(TraceEffect{std::move(event), Value(std::move(fields))});
}

void Effects::trace_numbers(std::string_view event, std::initializer_list<TracedNumber> numbers) {
  NumbersEffect traced{event, {}, numbers.size()};
  std::copy(numbers.begin(), numbers.end(), traced.numbers.begin());
  effects_.emplace_back(traced);
}

}  // namespace faultrig
