// Generators: what the clients and the nemesis do next.
//
// The interpreter polls a generator with `offer`, and gets an operation, Pending or Exhausted. When
// the operation is due, the interpreter runs it and calls `take`. Until then it may discard the
// offer and poll again, so offering an operation must not change the generator's state. Only `take`
// and `update` advance it, though it may remember at once that it is pending or exhausted.
//
// Each generator has one owner, a combinator or the interpreter, and is copied rather than shared.
// The combinators and their names are those of Jepsen (jepsen-io/generator).
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "harness/client.hpp"
#include "harness/random.hpp"

namespace faultrig {

// An immutable, sorted set of worker ids. Generators are polled thousands of times a second, so
// neither copies nor subsets allocate. A copy shares ownership of the ids. A subset, or the result
// of `view_of`, is a view that must not outlive them.
class Workers {
 public:
  Workers() = default;
  Workers(std::vector<WorkerId> ids)
      : owned_(std::make_shared<const std::vector<WorkerId>>(std::move(ids))),
        first_(owned_->data()),
        count_(owned_->size()) {}
  Workers(std::initializer_list<WorkerId> ids) : Workers(std::vector<WorkerId>(ids)) {}
  // Returns a set that refers to the sorted `ids` without copying them, and must not outlive them.
  static Workers view_of(const std::vector<WorkerId>& ids) {
    return Workers(ids.data(), ids.size());
  }

  const WorkerId* begin() const { return first_; }
  const WorkerId* end() const { return first_ + count_; }
  std::size_t size() const { return count_; }
  bool empty() const { return count_ == 0; }
  WorkerId front() const { return *first_; }
  WorkerId operator[](std::size_t place) const { return first_[place]; }
  bool contains(WorkerId id) const { return std::binary_search(begin(), end(), id); }

  // Returns a view of these workers without the nemesis, which has the lowest id.
  Workers clients() const {
    const std::size_t others = has_nemesis() ? 1 : 0;
    return Workers(first_ + others, count_ - others);
  }
  // Returns a view of just the nemesis, which is empty if it is not in this set.
  Workers nemesis() const { return Workers(first_, has_nemesis() ? 1 : 0); }
  // Returns the subset that has just `id`, which is empty if `id` is not in this set.
  Workers only(WorkerId id) const {
    const WorkerId* const at = std::lower_bound(begin(), end(), id);
    return Workers(at, at != end() && *at == id ? 1 : 0);
  }

 private:
  Workers(const WorkerId* first, std::size_t count) : first_(first), count_(count) {}
  bool has_nemesis() const { return !empty() && front() == nemesis_worker; }

  std::shared_ptr<const std::vector<WorkerId>> owned_;  // null for a view
  const WorkerId* first_ = nullptr;
  std::size_t count_ = 0;
};

struct RunFacts;  // harness/generators/run_facts.hpp

// What a generator may look at.
struct GeneratorContext {
  Time now{};
  // The idle workers, including `nemesis_worker` if it is idle. Combinators pass subsets to the
  // generators that they wrap.
  Workers free;
  Workers all;
  // The interpreter's random stream, from which any generator may draw.
  Random* random = nullptr;
  const RunFacts* facts = nullptr;  // null if the run provides none
};

// An operation on offer: for a free worker, at `time` (now or later).
struct OfferedOperation {
  WorkerId worker = 0;
  Time time{};
  std::string f;
  std::optional<Value> key;
  Value value;
};

struct Exhausted {};  // the generator will never offer another operation
// The generator has no operation yet, and should be polled again after the next event.
struct Pending {
  std::optional<Time> wake = std::nullopt;  // a future time at which to poll even without an event
};
using Offer = std::variant<Exhausted, Pending, OfferedOperation>;

// An invocation or completion of a client or of the nemesis, as generators see it.
struct GeneratorEvent {
  WorkerId worker = 0;
  Event event;
};

class Generator {
 public:
  virtual ~Generator() = default;
  // Proposes the next operation without committing to it. Each call may draw new random numbers.
  virtual Offer offer(const GeneratorContext& context) = 0;
  // Commits to the operation that was offered last. No event has occurred since that offer.
  virtual void take() {}
  // Informs the generator of an invocation or a completion.
  virtual void update(const GeneratorContext& context, const GeneratorEvent& event) {
    (void)context;
    (void)event;
  }
  // Returns a time before which the generator neither offers an operation nor draws random numbers,
  // unless it gets an event of its own. A caller that has an earlier operation need not poll it.
  virtual Time quiet_until() const { return Time::min(); }
  virtual std::unique_ptr<Generator> clone() const = 0;

 protected:
  Generator() = default;
  Generator(const Generator&) = default;
  Generator& operator=(const Generator&) = default;
};

// Owns a generator with value semantics: copying clones it. A null GeneratorPtr acts as an
// exhausted generator, and may be polled like any other.
class GeneratorPtr {
 public:
  GeneratorPtr(std::nullptr_t = nullptr) {}
  template <std::derived_from<Generator> Some>
  GeneratorPtr(std::unique_ptr<Some> generator) : generator_(std::move(generator)) {}
  GeneratorPtr(const GeneratorPtr& other)
      : generator_(other.generator_ == nullptr ? nullptr : other.generator_->clone()) {}
  GeneratorPtr(GeneratorPtr&&) noexcept = default;
  GeneratorPtr& operator=(GeneratorPtr other) noexcept {
    generator_ = std::move(other.generator_);
    return *this;
  }
  ~GeneratorPtr() = default;

  // Proposes the next operation without committing to it. Returns Exhausted if this is null.
  Offer offer(const GeneratorContext& context) {
    if (generator_ == nullptr) return Exhausted{};
    return generator_->offer(context);
  }
  // Commits to the operation that was offered last. This must not be null.
  void take() { generator_->take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) {
    if (generator_ != nullptr) generator_->update(context, event);
  }
  // Returns a time before which the generator need not be polled, or Time::min() if there is none.
  Time quiet_until() const {
    return generator_ == nullptr ? Time::min() : generator_->quiet_until();
  }
  friend bool operator==(const GeneratorPtr& generator, std::nullptr_t) {
    return generator.generator_ == nullptr;
  }

 private:
  std::unique_ptr<Generator> generator_;
};

}  // namespace faultrig
