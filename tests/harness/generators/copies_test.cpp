// A copy of a generator does what the original would have done, wherever that stands: the stupid
// twin of each is one that is copied at every step.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <vector>

#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "tests/harness/generators/generator_support.hpp"

namespace faultrig {
namespace {

class Recopied final : public Generator {
 public:
  explicit Recopied(GeneratorPtr inner) : inner_(std::move(inner)) {}
  Offer offer(const GeneratorContext& context) override { return copied().offer(context); }
  void take() override { copied().take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    copied().update(context, event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Recopied>(*this); }

 private:
  GeneratorPtr& copied() {
    const GeneratorPtr before = inner_;
    return inner_ = before;
  }
  GeneratorPtr inner_;
};

// Its operations say how many events it has seen.
class EventCounter final : public Generator {
 public:
  Offer offer(const GeneratorContext& context) override {
    return offer_now({"count", Value(seen_)}, context);
  }
  void update(const GeneratorContext&, const GeneratorEvent&) override { ++seen_; }
  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<EventCounter>(*this);
  }

 private:
  int seen_ = 0;
};

void expect_same(const std::function<GeneratorPtr()>& make, const Simulation& options,
                 const std::string& where) {
  const auto alone = simulate(make(), imperfect, options);
  const auto copied = simulate(std::make_unique<Recopied>(make()), imperfect, options);
  EXPECT_GT(alone.size(), 1u) << where;
  EXPECT_EQ(when(alone), when(copied)) << where;
  EXPECT_EQ(who(alone), who(copied)) << where;
}

// As in every run: clients and the nemesis side by side, each at its pace, for a while.
GeneratorPtr everything(std::uint64_t seed) {
  Random random(seed);
  const auto pace = [&] { return Duration(random.between(0, 40)); };
  const auto some = [&](const char* f) {
    const GeneratorPtr load = counting(f);
    return random.chance({1, 3}) ? limit(random.between(1, 30), load) : load;
  };
  GeneratorPtr for_clients = stagger(pace(), clients(some("write")));
  if (random.chance({1, 2})) for_clients = sequence({for_clients, stagger(pace(), some("read"))});
  return time_limit(Duration(random.between(1, 900)),
                    clients_and_nemesis(for_clients, stagger(pace(), some("strike"))));
}

TEST(Copies, of_what_runs_are_made_of) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    expect_same([seed] { return everything(seed); },
                {static_cast<int>(seed % 4 + 1), seed % 5 != 0, seed, 200},
                "seed " + std::to_string(seed));
  }
}

TEST(Copies, of_each_combinator) {
  const auto counter = [] { return std::make_unique<EventCounter>(); };
  const std::vector<std::function<GeneratorPtr()>> generators = {
      [&] {
        return clients_and_nemesis(stagger(Duration(7), clients(counter())),
                                   delay(Duration(30), counter()));
      },
      [&] { return clients_and_nemesis(counter(), nullptr); },
      [&] { return time_limit(Duration(400), limit(40, counter())); },
      [&] { return until_ok(stagger(Duration(9), counter())); },
      [&] { return each_thread(limit(9, counter())); },
      [&] {
        return phases({operation("a"), sleep(Duration(30)), limit(9, counter())});
      },
  };
  for (std::size_t i = 0; i < generators.size(); ++i) {
    expect_same(generators[i], {.most_operations = 200}, "generator " + std::to_string(i));
  }
}

}  // namespace
}  // namespace faultrig
