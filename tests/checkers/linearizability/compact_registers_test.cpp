// The proof on a compact history against the linearizability checker, and the rounds of both.
#include "checkers/linearizability/compact_registers.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <random>
#include <string>
#include <vector>

#include "checkers/history/compact/compact_reader.hpp"
#include "checkers/linearizability/key_rounds.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"

namespace faultrig {
namespace {

// Two registers in EDN. Operations take effect when they complete, and a few responses are wrong.
std::string two_registers_in_edn(unsigned seed) {
  struct Client {
    int process;
    std::string f = {}, from = {}, to = {};
    std::size_t key = 0;
  };
  std::mt19937 rng(seed);
  const auto any_value = [&] {
    constexpr std::array<const char*, 6> few = {"0", "1", "nil", ":a", "\"a\"", "12345678901"};
    return seed % 3 == 0 ? std::to_string(rng() % 1000) : few[rng() % few.size()];
  };
  std::array<Client, 4> clients = {{{0}, {1}, {2}, {3}}};
  std::array<std::string, 2> held = {"nil", "nil"};
  std::string text;
  for (auto events = 2 + rng() % 60; events > 0; --events) {
    Client& client = clients[rng() % clients.size()];
    const bool begins = client.f.empty();
    if (begins) {
      client = {client.process, std::array{"read", "write", "cas"}[rng() % (2 + seed % 2)],
                any_value(), any_value(), rng() % 2};
      if (client.f == "write" && client.to == "nil") client.to = "2";
    }
    std::string type = begins ? "invoke" : rng() % 8 == 0 ? "info" : "ok";
    std::string value = client.f == "read"    ? "nil"
                        : client.f == "write" ? client.to
                                              : fmt::format("[{} {}]", client.from, client.to);
    std::string& state = held[client.key];
    if (begins) {
      // It takes effect later.
    } else if (client.f == "read") {
      value = rng() % 20 == 0 ? any_value() : state;
    } else if (client.f == "write" || state == client.from) {
      state = client.to;
    } else if (rng() % 2 == 0) {
      type = "fail";
    } else if (rng() % 20 != 0) {
      value = "false";
    }
    text += fmt::format("{{:type :{}, :f :{}, :process {}, :value [{} {}]}}\n", type, client.f,
                        client.process, client.key, value);
    if (!begins) client = {client.process + (type == "info" ? 4 : 0)};
  }
  return text;
}

TEST(CompactRegisters, are_proved_exactly_if_the_checker_finds_them_valid) {
  int valid = 0, others = 0;
  for (unsigned seed = 0; seed < 1500 && !HasFailure(); ++seed) {
    const std::string text = two_registers_in_edn(seed);
    const auto compact = read_compact(source_of_text(text), HistoryFormat::edn, "h", Keyed::yes);
    ASSERT_TRUE(compact && has_only_plain_registers(*compact)) << text;
    const char* const model = seed % 5 == 0 ? "register" : "cas-register";
    const Value initial = seed % 7 == 0 ? Value(0) : Value();
    CheckBudget budget;
    budget.threads = seed % 50 == 0 ? 3 : 1;
    const auto proof = prove_compact_registers(*compact, model, initial, budget, {});
    const Verdict verdict =
        make_linearizability_checker(model, initial)->check(expanded_history(*compact), budget);
    ASSERT_EQ(proof.has_value(), verdict.validity == Validity::valid) << text;
    if (proof) {
      EXPECT_EQ(proof->procedure, verdict.procedure) << text;
    }
    ++(proof ? valid : others);
  }
  EXPECT_GT(valid, 600);
  EXPECT_GT(others, 200);
}

TEST(KeyRounds, keys_that_need_all_the_memory_get_it_on_any_number_of_threads) {
  for (const unsigned threads : {1U, 2U, 8U}) {
    const CheckBudget budget{1'000'000, 1000, threads};
    std::vector<ObjectResult> results(3);
    judge_in_rounds(results, budget, {}, [&](std::size_t key, const SearchLimits& limits) {
      ObjectResult& result = results[key];
      result.steps += 10;
      result.is_decided = limits.bytes >= 500 * (key + 1);
      result.search.end = result.is_decided ? SearchEnd::linearizable : SearchEnd::memory_spent;
    });
    EXPECT_TRUE(results[0].is_decided && results[1].is_decided) << threads;
    EXPECT_FALSE(results[2].is_decided) << threads;
    EXPECT_EQ(steps_of(results), 30U) << threads;
  }
}

}  // namespace
}  // namespace faultrig
