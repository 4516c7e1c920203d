#include "checkers/invariants/expected_answers.hpp"

#include <fmt/format.h>

#include <map>
#include <sstream>

#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

// Maelstrom records the whole body of the reply.
bool is_echoed(const Operation& operation) {
  const bool is_body =
      operation.origin != nullptr || operation.output.string_or("type", "") == "echo_ok";
  const Value* echo = is_body ? operation.output.find("echo") : nullptr;
  return operation.output == operation.input || (echo != nullptr && *echo == operation.input);
}

class EchoChecker final : public Checker {
 public:
  std::string name() const override { return "echo"; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    std::uint64_t echoes = 0;
    for (const ObjectOperations& object : objects_of(history)) {
      for (const Operation* operation : object.operations) {
        if (operation->f != "echo" || operation->outcome != Outcome::ok) continue;
        ++echoes;
        if (is_echoed(*operation)) continue;
        findings.add("changed", object.key, [&] {
          return Told(
              fmt::format("{} was asked to echo {} but returned {}", who_answered(*operation),
                          operation->input.to_string(), operation->output.to_string()),
              std::vector<Operation>{*operation});
        });
      }
    }
    if (echoes == 0) findings.leave_open("no echo came back");
    return std::move(findings).verdict(name(), "answer by answer",
                                       {{"echoes", std::to_string(echoes)}});
  }
};

std::map<std::string, std::int64_t> words_of(const Value& text) {
  std::map<std::string, std::int64_t> counts;
  if (!text.is_string()) return counts;
  std::istringstream in(text.as_string());
  for (std::string word; in >> word;) ++counts[word];
  return counts;
}

// The first word that is counted wrong; empty when all are right.
std::string difference(const std::map<std::string, std::int64_t>& right, const Value& counted) {
  for (const auto& [word, count] : right) {
    const std::int64_t found = counted.integer_or(word, 0);
    if (found != count) {
      return fmt::format("`{}` is in the text {} times and was counted {} times", word, count,
                         found);
    }
  }
  for (const auto& [word, count] : counted.as_map()) {
    if (!right.contains(word)) return fmt::format("`{}` was counted and is not in the text", word);
  }
  return "";
}

class WordCountChecker final : public Checker {
 public:
  std::string name() const override { return "word-count"; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    findings.stand_alone_for(name());
    std::uint64_t jobs = 0;
    for (const Operation& operation : history.operations()) {
      if (operation.f != "count" || operation.outcome != Outcome::ok) continue;
      if (!operation.output.is_map()) continue;
      ++jobs;
      const std::string wrong = difference(words_of(operation.input), operation.output);
      if (wrong.empty()) continue;
      findings.add("wrong-count", std::nullopt,
                   [&] { return Told(wrong, std::vector<Operation>{operation}); });
    }
    if (jobs == 0) findings.leave_open("no job was finished");
    return std::move(findings).verdict(name(), "job by job", {{"jobs", std::to_string(jobs)}});
  }
};

}  // namespace

std::unique_ptr<Checker> make_echo_checker() { return std::make_unique<EchoChecker>(); }

std::unique_ptr<Checker> make_word_count_checker() { return std::make_unique<WordCountChecker>(); }

}  // namespace faultrig
