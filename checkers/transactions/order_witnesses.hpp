// Finds the reads that show that one version of a key came before another, so that a cycle can name
// its witnesses.
//
// A list's witness read the one version with the other behind it, or without it, since lists grow
// at their ends. A register's witness read the later version after it had seen the writer of the
// earlier one, or something that came of that: had that been the later one, it would have
// missed it. Cost: linear for each pair, beside a graph that is made for the first one.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/transactions/dependency_graph.hpp"

namespace faultrig {

struct OrderWitness {
  // The last one read the key as `shown`. For a register the others lead from the writer of the
  // earlier version to that reader, each seen by the next one, or followed by it in its session;
  // where they lead to the writer of the later version, nothing was `shown`. That first writer is
  // among them unless it is `from`.
  std::vector<std::uint32_t> transactions;
  Value shown;
};

class OrderWitnesses {
 public:
  explicit OrderWitnesses(const TransactionHistory& history) : history_(history) {}

  // Nobody where `from` or `to` show it themselves, or no single reader does.
  OrderWitness find(std::uint32_t from, std::uint32_t to, const VersionPair& versions);

 private:
  const Value* list_that_tells(std::uint32_t reader, const VersionPair& versions) const;
  OrderWitness reader_of_list(std::uint32_t from, std::uint32_t to,
                              const VersionPair& versions) const;
  OrderWitness reader_of_register(std::uint32_t from, const VersionPair& versions);
  bool reads(std::uint32_t reader, std::uint32_t version) const;

  const TransactionHistory& history_;
  std::optional<DependencyGraph> causes_;
};

}  // namespace faultrig
