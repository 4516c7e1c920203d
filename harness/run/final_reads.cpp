#include "harness/run/final_reads.hpp"

#include <utility>

namespace faultrig {

void LastWord::see(const Event& event) {
  if (record_) return;
  if (event.type == EventType::invoke) {
    if (has_final_mark(event.value)) {
      record_ = FinalReadsRecord{event.time, news_ ? event.time - *news_ : Duration{}};
      answers_.clear();
    } else {
      asked_[event.process] = {event.node, event.f, event.key, event.value};
    }
    return;
  }
  const auto asked = asked_.extract(event.process);
  if (asked.empty() || event.type != EventType::ok) return;
  const auto [answer, is_first] = answers_.try_emplace(asked.mapped(), event.value);
  if (!is_first && answer->second == event.value) return;
  answer->second = event.value;
  news_ = event.time;
}

}  // namespace faultrig
