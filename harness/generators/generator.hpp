// Generators: what the clients and the nemesis do next.
//
// A generator is asked what it would do next and answers with an Offer: exhausted, pending (nothing
// just now; ask again after an event), or an operation. The interpreter carries the operation out
// when its time has come, and says so by `take`. Until then it may throw the offer away and ask
// anew, so an offer changes nothing: only `take` and `update`, which tells of every event, move a
// generator on. (What is pending or exhausted may note that at once.)
// Each is owned by one combinator, or by the interpreter; who needs another copies it.
// The algebra and its names are those of Jepsen's generators (jepsen-io/generator).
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

// Worker ids in ascending order, immutable. A copy shares them; a part of them, like what is made
// by `view_of`, only points to them and is good as long as they are. A generator is asked thousands
// of times a second, so neither costs anything.
class Workers {
 public:
  Workers() = default;
  Workers(std::vector<WorkerId> ids)
      : owned_(std::make_shared<const std::vector<WorkerId>>(std::move(ids))),
        first_(owned_->data()),
        count_(owned_->size()) {}
  Workers(std::initializer_list<WorkerId> ids) : Workers(std::vector<WorkerId>(ids)) {}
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

  // The nemesis has the lowest id of all, so both are parts.
  Workers clients() const {
    const std::size_t others = has_nemesis() ? 1 : 0;
    return Workers(first_ + others, count_ - others);
  }
  Workers nemesis() const { return Workers(first_, has_nemesis() ? 1 : 0); }
  // That one, if it is among them.
  Workers only(WorkerId id) const {
    const WorkerId* const at = std::lower_bound(begin(), end(), id);
    return Workers(at, at != end() && *at == id ? 1 : 0);
  }

 private:
  Workers(const WorkerId* first, std::size_t count) : first_(first), count_(count) {}
  bool has_nemesis() const { return !empty() && front() == nemesis_worker; }

  std::shared_ptr<const std::vector<WorkerId>> owned_;  // nullptr: by somebody else
  const WorkerId* first_ = nullptr;
  std::size_t count_ = 0;
};

struct RunFacts;  // harness/generators/run_facts.hpp

// What a generator may look at.
struct GeneratorContext {
  Time now{};
  // Workers that could run an operation at once, in ascending order; the nemesis included as
  // nemesis_worker when it is free. Combinators hand restricted copies to their parts.
  Workers free;
  Workers all;
  // Drawn from freely; the interpreter keeps the stream.
  Random* random = nullptr;
  const RunFacts* facts = nullptr;  // where somebody knows any
};

// An operation on offer: for a free worker, at `time` (now or later).
struct OfferedOperation {
  WorkerId worker = 0;
  Time time{};
  std::string f;
  std::optional<Value> key;
  Value value;
};

struct Exhausted {};  // for good
// `wake`: ask again then even if nothing happens, later than now; empty: only an event changes its
// mind.
struct Pending {
  std::optional<Time> wake = std::nullopt;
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
  // May draw from the chance of the context, anew each time.
  virtual Offer offer(const GeneratorContext& context) = 0;
  // The operation that it offered last is executed; nothing has happened since.
  virtual void take() {}
  virtual void update(const GeneratorContext& context, const GeneratorEvent& event) {
    (void)context;
    (void)event;
  }
  // Before then it offers nothing, whatever happens but an event of its own, and to ask it draws
  // nothing. So whoever has something sooner need not ask.
  virtual Time quiet_until() const { return Time::min(); }
  virtual std::unique_ptr<Generator> clone() const = 0;

 protected:
  Generator() = default;
  Generator(const Generator&) = default;
  Generator& operator=(const Generator&) = default;
};

// Owns a generator, as a value: a copy goes its own way. nullptr is the exhausted generator, which
// may be asked like any other.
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

  Offer offer(const GeneratorContext& context) {
    if (generator_ == nullptr) return Exhausted{};
    return generator_->offer(context);
  }
  void take() { generator_->take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) {
    if (generator_ != nullptr) generator_->update(context, event);
  }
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
