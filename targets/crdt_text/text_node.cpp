// One replica of a shared text, which can be edited even during a partition. An edit is made
// durable, and then acknowledged and broadcast. A replica applies each author's edits in order, and
// only once it has the word that they refer to. It polls its peers in turn for missing edits.
#include <algorithm>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/crdt_text/options.hpp"
#include "targets/crdt_text/sequence.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::crdt_text {

struct Have {
  static constexpr std::string_view type = "have";
  std::vector<std::int64_t> edits;  // so many of each author
  static constexpr auto fields = std::tuple(field("edits", &Have::edits));
};
struct Edits {
  static constexpr std::string_view type = "edits";
  std::vector<Edit> edits;
  static constexpr auto fields = std::tuple(field("edits", &Edits::edits));
};
using PeerMessage = std::variant<Have, Edits>;
using Record = std::variant<Edit>;

class TextNode final : public WriteAheadNode<TextNode, PeerMessage, Record> {
 public:
  explicit TextNode(Config config = {}, BugSet bugs = {})
      : config_(config), bugs_(bugs), sequence_(bugs) {}
  std::string describe() const override { return std::to_string(history_.size()) + " edits"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void apply(const Edit& edit);
  void handle(Place from, const Have& have);
  void handle(Place from, const Edits& news);
  void make(Edit edit);
  std::vector<std::int64_t> version() const;

  Config config_;
  BugSet bugs_;
  Sequence sequence_;
  std::int64_t clock_ = 0;
  std::vector<Edit> history_;                     // as they were applied
  std::vector<std::vector<std::size_t>> places_;  // there, of the edits of each author
  Place asked_ = 0;
};

namespace {

constexpr TimerId tick = 1;
constexpr std::size_t max_sent = 200;

}  // namespace

void TextNode::on_start(const Start& start) {
  places_.resize(static_cast<std::size_t>(cluster_size()));
  replay(start);
  asked_ = place();
  set_timer(tick, config_.sync_ms);
}

std::vector<std::int64_t> TextNode::version() const {
  std::vector<std::int64_t> counts;
  for (const auto& places : places_) counts.push_back(std::ssize(places));
  return counts;
}

void TextNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  const Value* said = request.body.find("words");
  const auto words = field_from<std::vector<std::string>>(said ? *said : Value());
  const std::int64_t at = request.body.integer_or("at", -1);
  if (type == "insert" && words && !words->empty() && at >= 0 && at <= largest_field) {
    make({place(), 0, sequence_.id_at(at), at, clock_ + 1, *words});
  } else if (type == "erase") {
    const std::vector<std::string> text = sequence_.text();
    const auto word = std::ranges::find(text, request.body.string_or("word", ""));
    if (word == text.end()) {
      return reply_error(request, ErrorCode::key_does_not_exist, "the text has no such word");
    }
    const std::int64_t index = word - text.begin();
    make({place(), 0, sequence_.id_at(index + 1), index, 0, {}});
  } else if (type != "read") {
    return refuse(request, ErrorCode::not_supported,
                  "only read, insert (at, words) and erase (word)");
  }
  reply(request, {{"type", type + "_ok"},
                  {"author", place() + 1},
                  {"text", field_value(sequence_.text())},
                  {"version", field_value(version())}});
}

void TextNode::make(Edit edit) {
  edit.number = version()[static_cast<std::size_t>(place())] + 1;
  log_and_apply(edit, !bugs_.has(Bug::text_ack_before_store));
  post_to_all(Edits{{std::move(edit)}});
}

void TextNode::apply(const Edit& edit) {
  if (edit.author >= cluster_size()) return;
  places_[static_cast<std::size_t>(edit.author)].push_back(history_.size());
  history_.push_back(edit);
  sequence_.apply(edit);
  if (edit.author == place() || !bugs_.has(Bug::text_clock_not_merged)) {
    clock_ = std::max(clock_, edit.stamp + std::ssize(edit.words) - 1);
  }
}

void TextNode::handle(Place, const Edits& news) {
  const bool waits =
      !bugs_.has(Bug::text_no_causal_wait) && !bugs_.has(Bug::text_tombstone_dropped);
  for (const Edit& edit : news.edits) {
    const bool is_next = edit.author < cluster_size() &&
                         edit.number == version()[static_cast<std::size_t>(edit.author)] + 1;
    if (is_next && (!waits || sequence_.has(edit.at))) log_and_apply(edit);
  }
}

void TextNode::on_timer(TimerId) {
  set_timer(tick, config_.sync_ms);
  asked_ = (asked_ + 1) % cluster_size();
  post(asked_, Have{version()});
}

// In the order in which this node has applied them, so the other can as well.
void TextNode::handle(Place from, const Have& have) {
  if (have.edits.size() != places_.size()) return;
  std::vector<std::size_t> missed;
  for (std::size_t author = 0; author < places_.size(); ++author) {
    const std::vector<std::size_t>& places = places_[author];
    missed.insert(missed.end(), places.begin() + std::min(have.edits[author], std::ssize(places)),
                  places.end());
  }
  std::ranges::sort(missed);
  missed.resize(std::min(missed.size(), max_sent));
  Edits news;
  for (const std::size_t index : missed) news.edits.push_back(history_[index]);
  if (!missed.empty()) post(from, std::move(news));
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<TextNode>("crdt_text", config_options(), bugs_named);
}

}  // namespace faultrig::crdt_text
