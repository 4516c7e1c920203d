// What is going to happen in a simulation, in one total order: by time, and at one instant in the
// order in which it was scheduled. So a simulation never depends on how a container orders equals.
//
// Events are plain numbers; what they refer to (messages) lies with whoever scheduled them. Nothing
// is ever taken out early: an event that has become void says so by an old number in `setting` or
// `life`. Cost: O(log n) to schedule and to take.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig::sim {

enum class Happening : std::uint8_t {
  packet,     // arrives at its destination
  timer,      // of a node is due
  persisted,  // a synced write of a node is done
  deadline,   // of a client's request
};

// Half a cache line: thousands wait, and are moved about.
struct Scheduled {
  Time at{};
  std::uint64_t order : 56 = 0;  // of scheduling
  Happening what : 8 = Happening::packet;
  std::uint32_t who = 0;    // node or client
  std::uint32_t life = 0;   // of the node, for timers and writes
  std::uint64_t which = 0;  // packet slot, timer, write or request
};
static_assert(sizeof(Scheduled) == 32);

class EventQueue {
 public:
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
      if (near_.size() > max_near) put_off();
    }
  }
  // nullptr when nothing waits. Good until something is added or taken.
  const Scheduled* soonest() const {
    const Scheduled* const deadline = deadlines_.empty() ? nullptr : &deadlines_.front();
    if (near_.empty()) return deadline;
    const Scheduled* const near = &near_.back();
    return deadline != nullptr && is_later(*near, *deadline) ? deadline : near;
  }
  // Takes out what `soonest` gives.
  Scheduled take(const Scheduled* soonest) {
    const Scheduled taken = *soonest;
    if (near_.empty() || soonest != &near_.back()) {
      deadlines_.pop_front();
    } else {
      near_.pop_back();
      if (near_.empty() && !far_.empty()) bring_near();
    }
    return taken;
  }
  bool empty() const { return soonest() == nullptr; }
  // These require that it is not empty.
  const Scheduled& front() const { return *soonest(); }
  Scheduled take() { return take(soonest()); }

 private:
  static constexpr std::size_t max_near = 32;
  static constexpr std::uint64_t last_order = (std::uint64_t{1} << 56) - 1;  // a century away

  static bool is_later(const Scheduled& a, const Scheduled& b) {
    return a.at != b.at ? a.at > b.at : a.order > b.order;
  }
  // The later half of what is near.
  void put_off() {
    const auto half = near_.begin() + max_near / 2;
    for (auto at = near_.begin(); at != half; ++at) {
      far_.push_back(*at);
      std::push_heap(far_.begin(), far_.end(), is_later);
    }
    near_.erase(near_.begin(), half);
  }
  void bring_near() {
    while (!far_.empty() && near_.size() < max_near / 2) {
      std::pop_heap(far_.begin(), far_.end(), is_later);
      near_.push_back(far_.back());
      far_.pop_back();
    }
    std::reverse(near_.begin(), near_.end());
  }

  // Most of the time some twenty events wait, half of them for a millisecond. So those that come
  // next are in order, the soonest last; all others, which are later, are in a heap.
  std::vector<Scheduled> near_, far_;
  // They are all as far away, so they come in the order in which they are set; and most of what
  // waits is such.
  std::deque<Scheduled> deadlines_;
  std::uint64_t next_ = 0;
};

}  // namespace faultrig::sim
