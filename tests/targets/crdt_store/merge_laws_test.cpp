// Merging is commutative, associative and idempotent, whatever three replicas have done; and the
// news in a state are all that merging it would bring.
#include <gtest/gtest.h>

#include "harness/random.hpp"
#include "targets/crdt_store/objects.hpp"

namespace faultrig::crdt_store {
namespace {

constexpr Place replicas = 3;

Value small(Random& random) { return Value(random.between(1, 3)); }

// One change that `place` makes to what it has.
Objects change(Place place, const Objects& mine, std::int64_t number, Random& random) {
  Objects delta;
  const Value key = small(random);
  switch (random.below(6)) {
    case 0:
      delta.counter.up.emplace(place, slot(mine.counter.up, place) + 1);
      break;
    case 1:
      delta.elements.insert(small(random));
      break;
    case 2:
      delta.deleted.insert(key);
      break;
    case 3:
      delta.or_sets[key].present.emplace(Tag(place, number), small(random));
      break;
    case 4:
      if (const auto bag = mine.or_sets.find(key); bag != mine.or_sets.end()) {
        for (const auto& [tag, element] : bag->second.present)
          delta.or_sets[key].removed.insert(tag);
      }
      break;
    default: {
      Version version{Value(number), {place, number}, {}};
      if (const auto old = mine.registers.find(key); old != mine.registers.end()) {
        for (const Version& each : old->second) {
          version.seen = each.seen;
          version.seen[each.written.first] = each.written.second;
        }
      }
      delta.registers[key].push_back(std::move(version));
    }
  }
  return delta;
}

Objects merged(Objects a, const Objects& b, const MergeRules& rules) {
  merge(a, b, rules);
  return a;
}

TEST(MergeLaws, hold_for_all_states_that_replicas_can_reach) {
  for (const bool keeps_all : {false, true}) {
    const MergeRules rules{keeps_all};
    for (std::uint64_t seed = 1; seed <= 400; ++seed) {
      Random random(seed);
      std::vector<Objects> states(replicas);
      for (std::int64_t number = 1; number <= 30; ++number) {
        const Place place = random.between(0, replicas - 1);
        Objects& mine = states[static_cast<std::size_t>(place)];
        if (random.chance({1, 4})) {
          merge(mine, random.pick(std::vector(states)), rules);
        } else {
          merge(mine, change(place, mine, number, random), rules);
        }
      }
      const auto digest = [](const Objects& objects) { return field_digest(objects); };
      const Objects &a = states[0], &b = states[1], &c = states[2];
      ASSERT_EQ(digest(merged(a, b, rules)), digest(merged(b, a, rules))) << seed;
      ASSERT_EQ(digest(merged(merged(a, b, rules), c, rules)),
                digest(merged(a, merged(b, c, rules), rules)))
          << seed;
      ASSERT_EQ(digest(merged(a, a, rules)), digest(a)) << seed;
      ASSERT_EQ(digest(merged(a, missing_delta(b, a, rules), rules)), digest(merged(a, b, rules)))
          << seed;
      ASSERT_TRUE(missing_delta(a, merged(a, b, rules), rules).is_empty()) << seed;
    }
  }
}

}  // namespace
}  // namespace faultrig::crdt_store
