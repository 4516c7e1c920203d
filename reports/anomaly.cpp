#include "reports/anomaly.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/shown_text.hpp"
#include "checkers/history/type_difference.hpp"
#include "reports/operation_words.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// What was asked and answered, one operation after the other. A long core fails at its end.
Anomaly unexplained(const NotLinearizable& evidence) {
  Anomaly anomaly;
  anomaly.title = "An impossible order";
  constexpr std::size_t most = 40;
  std::span<const Operation> told = evidence.core;
  if (told.size() > most) {
    anomaly.sentences.emplace_back(fmt::format("These are the last {} of them.", most));
    told = told.last(most);
  }
  for (const Operation& operation : told) anomaly.sentences.push_back(fate_of(operation));
  return anomaly;
}

}  // namespace

Anomaly anomaly_of(Shape shape, std::string title, std::vector<Sentence> sentences,
                   const Operation& culprit) {
  return {shape, std::move(title), std::move(sentences), culprit};
}

Anomaly recognise(const NotLinearizable& evidence, std::span<const Operation> operations) {
  for (const auto& recognise_in :
       {recognise_in_collection, recognise_in_register, recognise_in_lock}) {
    Anomaly found = recognise_in(evidence, operations);
    if (found.shape != Shape::unexplained) return found;
  }
  return unexplained(evidence);
}

std::string difference_in_type(const Value& value, const std::vector<Value>& written) {
  const auto twin = std::find_if(written.begin(), written.end(), [&](const Value& each) {
    return differs_only_in_type(value, each);
  });
  if (twin == written.end()) return "";
  return fmt::format(
      "Only the type differs between {} and {}, which was written. If the client converted one to "
      "the other, this is not an anomaly in the system.",
      shown(with_type(value), longest_value), shown(with_type(*twin), longest_value));
}

std::string object_words(const NotLinearizable& evidence) {
  if (evidence.key) return fmt::format("key {}", value_words(*evidence.key));
  const std::string& model = evidence.model;
  if (model == "cas-register") return "the register";
  if (model == "kv-map") return "the map";
  if (model == "multi-register") return "the registers";
  if (model == "fifo-queue" || model == "unordered-queue") return "the queue";
  if (model == "reentrant-lock" || model == "fenced-lock" || model == "mutex") return "the lock";
  return "the " + model;
}

std::string headline(const Anomaly& anomaly, const NotLinearizable& evidence) {
  std::vector<std::string> where;
  if (evidence.key) where.push_back("key " + value_words(*evidence.key));
  if (anomaly.culprit && !anomaly.culprit->node.empty()) {
    where.push_back("answered by " + anomaly.culprit->node);
  }
  std::string text = anomaly.title;
  if (anomaly.shape == Shape::unexplained && !evidence.core.empty()) {
    text = fmt::format("No order of {} explains the responses that clients received",
                       counted(evidence.core.size(), "operation"));
  }
  for (std::size_t i = 0; i < where.size(); ++i) text += (i == 0 ? ": " : ", ") + where[i];
  return text;
}

}  // namespace faultrig
