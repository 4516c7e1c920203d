#include "reports/pitfalls.hpp"

namespace faultrig {
namespace {

constexpr const char* lost_words =
    "Losses like this often come from acknowledging too early: one node says yes before others, or "
    "its own disk, have it, and a failover or a power failure takes it away.";
constexpr const char* twice_words =
    "This often comes from requests that are carried out twice: sent again after a timeout, by a "
    "client or between nodes.";

}  // namespace

std::string pitfall_of(Shape shape) {
  switch (shape) {
    case Shape::value_went_back:
      return "A value often goes back because a read saw a write that only few nodes had, and did "
             "not pass it on to a majority before it answered. An old leader or a replica that "
             "lags behind looks the same.";
    case Shape::stale_read:
    case Shape::said_empty:
      return "Stale answers often come from a node that answers alone: an old leader that does not "
             "know that it was replaced, or a replica that lags behind.";
    case Shape::lost_write:
    case Shape::lost_element:
      return lost_words;
    case Shape::failed_write:
      return "This often comes from an error that only means \"no answer in time\", and is "
             "reported as if nothing had happened.";
    case Shape::double_cas:
    case Shape::came_out_twice:
      return twice_words;
    case Shape::held_by_two:
      return "This often comes from a lease that ended while its holder was paused, or from two "
             "nodes that both believe they lead.";
    case Shape::phantom_value:
    case Shape::future_value:
    case Shape::came_back:
    case Shape::overtaken:
    case Shape::wrong_order:
    case Shape::unexplained:
      return "";
  }
  return "";
}

std::string pitfall_of(const BrokenProperties& evidence, std::string_view checker) {
  if (evidence.findings.empty()) return "";
  const std::string& property = evidence.findings.front().property;
  if (property == "lost") return lost_words;
  // Ids and tokens are given out and not sent, so there it has other causes.
  const bool is_sent = checker != "unique-ids" && checker != "fencing";
  if (property == "duplicated" && is_sent) return twice_words;
  if (property == "disagreement") {
    return "Nodes often stay apart because an update was sent once and nobody asked for it again, "
           "or because the order of arrival decides which one stays.";
  }
  return "";
}

std::string pitfall_of_causality() {
  return "This often comes from updates that are applied as they arrive: one that builds on "
         "another has to wait for it.";
}

std::string pitfall_of_totals() {
  return "Wrong totals often come from transfers that are seen half done, or of which only one "
         "half survived a failure.";
}

}  // namespace faultrig
