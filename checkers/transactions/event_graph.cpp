#include "checkers/transactions/event_graph.hpp"

#include <algorithm>

namespace faultrig {
EventReach::EventReach(const EventGraph& events, std::span<const Source> sources, bool has_lanes,
                       std::size_t max_bytes) {
  order_ = sorted(events);
  has_cycle_ = order_.size() < events.size();
  if (has_cycle_) return;
  lane_of_.assign(events.size(), no_lane);
  std::size_t lanes = 0;
  for (const Source& source : sources) lanes = std::max(lanes, std::size_t{source.lane} + 1);
  const std::size_t bytes = events.size() * lanes * sizeof(std::uint32_t);
  has_bits_ = !has_lanes || bytes > max_bytes;
  stride_ = has_bits_ ? (sources.size() + 63) / 64 : lanes;
  if (has_bits_ && events.size() * stride_ * sizeof(std::uint64_t) > max_bytes) return;
  is_ready_ = true;
  for (std::uint32_t i = 0; i < sources.size(); ++i) {
    lane_of_[sources[i].event] = has_bits_ ? i : sources[i].lane;
  }
  if (has_bits_) {
    set_bits(events);
  } else {
    compute_vector_clocks(events);
  }
}

std::vector<std::uint32_t> EventReach::sorted(const EventGraph& events) {
  std::vector<std::uint32_t> order, missing(events.size());
  order.reserve(events.size());
  for (std::uint32_t event = 0; event < events.size(); ++event) {
    missing[event] = static_cast<std::uint32_t>(events.predecessors(event).size());
    if (missing[event] == 0) order.push_back(event);
  }
  for (std::size_t next = 0; next < order.size(); ++next) {
    for (const std::uint32_t after : events.successors(order[next])) {
      if (--missing[after] == 0) order.push_back(after);
    }
  }
  return order;
}

void EventReach::compute_vector_clocks(const EventGraph& events) {
  place_.assign(events.size(), 0);
  past_.assign(events.size() * stride_, 0);
  for (const std::uint32_t event : order_) {
    std::uint32_t* const past = past_.data() + event * stride_;
    for (const std::uint32_t other : events.predecessors(event)) {
      const std::uint32_t* const known = past_.data() + other * stride_;
      for (std::size_t lane = 0; lane < stride_; ++lane) {
        past[lane] = std::max(past[lane], known[lane]);
      }
    }
    const std::uint32_t lane = lane_of_[event];
    if (lane != no_lane) place_[event] = ++past[lane];
  }
}

void EventReach::set_bits(const EventGraph& events) {
  bits_.assign(events.size() * stride_, 0);
  for (const std::uint32_t event : order_) {
    std::uint64_t* const past = bits_.data() + event * stride_;
    for (const std::uint32_t other : events.predecessors(event)) {
      const std::uint64_t* const known = bits_.data() + other * stride_;
      for (std::size_t i = 0; i < stride_; ++i) past[i] |= known[i];
    }
    const std::uint32_t own = lane_of_[event];
    if (own != no_lane) past[own / 64] |= std::uint64_t{1} << (own % 64);
  }
}

}  // namespace faultrig
