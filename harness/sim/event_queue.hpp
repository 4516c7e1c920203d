// The pending events of a simulation, ordered by time and then by when they were scheduled. The
// order is total, so a run never depends on how a container breaks ties.
//
// Events hold only numbers; the caller stores the messages that they refer to. Events are never
// cancelled. The caller recognizes a stale one by its old timer setting or `life`. Cost: O(log n)
// to add or take an event.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig::sim {

// The kind of a scheduled event.
enum class Happening : std::uint8_t {
  packet,     // a packet arrives at its destination
  timer,      // a node's timer fires
  persisted,  // a synced write of a node is done
  deadline,   // a client's request times out
};

// A pending event. It fits in half a cache line, because thousands may be queued and moved around.
struct Scheduled {
  Time at{};
  std::uint64_t order : 56 = 0;  // a sequence number, which breaks ties
  Happening what : 8 = Happening::packet;
  std::uint32_t who = 0;    // node or client
  std::uint32_t life = 0;   // the node's incarnation, for timers and writes
  std::uint64_t which = 0;  // packet slot, timer, write or request
};
static_assert(sizeof(Scheduled) == 32);

class EventQueue {
 public:
  // Schedules an event at `at`, after any others at that time. `who` is the node or client, `life`
  // the node's incarnation, and `which` the packet, timer, write or request.
  void add(Time at, Happening what, std::uint32_t who, std::uint32_t life, std::uint64_t which) {
    const Scheduled event{at, next_++ & last_order, what, who, life, which};
    if (what == Happening::deadline && (deadlines_.empty() || deadlines_.back().at <= at)) {
      deadlines_.push_back(event);
    } else if (!far_.empty() && is_later(event, near_.front())) {
      far_.push_back(event);
      std::push_heap(far_.begin(), far_.end(), is_later);
    } else {
      near_.push_back(event);
      std::size_t place = near_.size() - 1;
      for (; place > 0 && is_later(event, near_[place - 1]); --place)
        near_[place] = near_[place - 1];
      near_[place] = event;
      if (near_.size() > max_near) spill_to_heap();
    }
  }
  // Returns the next event, or nullptr if there is none. `add` and `take` invalidate the pointer.
  const Scheduled* soonest() const {
    const Scheduled* const deadline = deadlines_.empty() ? nullptr : &deadlines_.front();
    if (near_.empty()) return deadline;
    const Scheduled* const near = &near_.back();
    return deadline != nullptr && is_later(*near, *deadline) ? deadline : near;
  }
  // Removes and returns the event that `soonest` has just returned.
  Scheduled take(const Scheduled* soonest) {
    const Scheduled taken = *soonest;
    if (near_.empty() || soonest != &near_.back()) {
      deadlines_.pop_front();
    } else {
      near_.pop_back();
      if (near_.empty() && !far_.empty()) refill_from_heap();
    }
    return taken;
  }
  bool empty() const { return soonest() == nullptr; }
  // Returns the earliest event. The queue must not be empty.
  const Scheduled& front() const { return *soonest(); }
  // Removes and returns the earliest event. The queue must not be empty.
  Scheduled take() { return take(soonest()); }

 private:
  static constexpr std::size_t max_near = 32;
  // The largest sequence number, which would take a century to reach.
  static constexpr std::uint64_t last_order = (std::uint64_t{1} << 56) - 1;

  static bool is_later(const Scheduled& a, const Scheduled& b) {
    return a.at != b.at ? a.at > b.at : a.order > b.order;
  }
  // Moves the later half of `near_` to `far_`.
  void spill_to_heap() {
    const auto half = near_.begin() + max_near / 2;
    for (auto at = near_.begin(); at != half; ++at) {
      far_.push_back(*at);
      std::push_heap(far_.begin(), far_.end(), is_later);
    }
    near_.erase(near_.begin(), half);
  }
  // Refills the empty `near_` with the earliest events of `far_`.
  void refill_from_heap() {
    while (!far_.empty() && near_.size() < max_near / 2) {
      std::pop_heap(far_.begin(), far_.end(), is_later);
      near_.push_back(far_.back());
      far_.pop_back();
    }
    std::reverse(near_.begin(), near_.end());
  }

  // Typically about twenty events are pending, half of them due within a millisecond. So `near_`
  // keeps the next events sorted, earliest last, and `far_` is a heap of all later ones.
  std::vector<Scheduled> near_, far_;
  // Request timeouts, which are the most numerous events. They all have the same length, so they
  // expire in the order in which they were added.
  std::deque<Scheduled> deadlines_;
  std::uint64_t next_ = 0;
};

}  // namespace faultrig::sim
