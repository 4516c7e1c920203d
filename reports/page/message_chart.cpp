#include "reports/page/message_chart.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "reports/page/chart_parts.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// In units of the drawing, which is as wide as half a page.
constexpr double page_width = 620;
constexpr double times_end = 58;
constexpr double widest_lane = 52;
constexpr double lanes_width = 262;
constexpr double line_height = 16;
constexpr double after_sending = 5;  // a message is told where it arrives
constexpr double fold_height = 20;
constexpr double top = 30;
constexpr double letter_width = 6.1;
constexpr std::size_t max_tip_size = 600;

// "n2" before "n10", clients before nodes.
bool is_before(const std::string& a, const std::string& b) {
  const bool is_client = a.starts_with('c'), other_is = b.starts_with('c');
  if (is_client != other_is) return is_client;
  return a.size() != b.size() ? a.size() < b.size() : a < b;
}

class Diagram {
 public:
  Diagram(const MessageChoice& choice, const MessageSubject& subject, const std::string& broken)
      : choice_(choice), subject_(subject), broken_(broken) {
    std::vector<std::string> names = {subject.node};
    for (const ChosenMessage& each : choice.messages) {
      names.push_back(each.message->from);
      names.push_back(each.message->to);
    }
    for (const BrokenInvariant::LoggedEvent& event : subject.events) names.push_back(event.node);
    std::erase(names, "");
    std::ranges::sort(names, is_before);
    names.erase(std::unique(names.begin(), names.end()), names.end());
    const double distance = std::min(widest_lane, lanes_width / static_cast<double>(names.size()));
    double x = times_end + distance / 2;
    for (const std::string& name : names) {
      lanes_[name] = x;
      x += distance;
    }
    words_from_ = x - distance / 2 + 10;
    collect();
  }

  std::string draw() {
    place();
    std::string out = lines();
    for (const Moment& moment : moments_) draw(out, moment);
    if (choice_.left_out > 0) {
      bottom_ += line_height;
      put_text(out, words_from_, bottom_ - 2, "note",
               fmt::format("{} not shown", counted(choice_.left_out, "more related message")));
    }
    return fmt::format(
        "<svg viewBox='0 0 {:.0f} {:.0f}' role='img' class='messages' aria-label='related "
        "messages, from top to bottom'>\n"
        "{}</svg>\n",
        page_width, bottom_ + 6, out);
  }

 private:
  enum class Kind { sending, arrival, loss, mark, conflict, end };
  struct Moment {
    Time at;
    Kind kind;
    const ChosenMessage* message = nullptr;
    const ChosenMark* mark = nullptr;
    const BrokenInvariant::LoggedEvent* event = nullptr;
    double y = 0;
  };

  void collect() {
    for (const ChosenMessage& each : choice_.messages) {
      const LoggedMessage& message = *each.message;
      moments_.push_back({message.sent, Kind::sending, &each});
      const bool arrived = message.arrived.has_value();
      // One that never came is told where it left.
      moments_.push_back(
          {arrived ? *message.arrived : message.sent, arrived ? Kind::arrival : Kind::loss, &each});
    }
    for (const ChosenMark& each : choice_.marks) {
      const bool is_conflict = std::ranges::any_of(subject_.events, [&](const auto& event) {
        return event.node == each.mark->node && event.at == each.mark->at &&
               event.words.starts_with(each.mark->event);
      });
      if (lanes_.contains(each.mark->node) && !is_conflict) {
        moments_.push_back({each.mark->at, Kind::mark, nullptr, &each});
      }
    }
    for (const BrokenInvariant::LoggedEvent& event : subject_.events) {
      moments_.push_back({event.at, Kind::conflict, nullptr, nullptr, &event});
    }
    if (!broken_.empty() && subject_.events.empty())
      moments_.push_back({subject_.until, Kind::end});
    // At one instant a node takes a message, notes what it does, and sends. What it sends is part
    // of the step that broke something.
    const auto order = [](const Moment& moment) {
      switch (moment.kind) {
        case Kind::arrival:
          return 0;
        case Kind::mark:
        case Kind::conflict:
          return 1;
        case Kind::sending:
        case Kind::loss:
          return 2;
        case Kind::end:
          return 3;
      }
      return 3;
    };
    std::ranges::stable_sort(moments_, [&](const Moment& a, const Moment& b) {
      return a.at != b.at ? a.at < b.at : order(a) < order(b);
    });
  }

  // Gaps that are many times longer than the usual ones are folded.
  Duration longest_gap() const {
    std::vector<Duration> gaps;
    for (std::size_t i = 1; i < moments_.size(); ++i) {
      gaps.push_back(moments_[i].at - moments_[i - 1].at);
    }
    if (gaps.empty()) return Duration::max();
    std::ranges::sort(gaps);
    return std::max<Duration>(10 * gaps[gaps.size() / 2], std::chrono::milliseconds(10));
  }

  void place() {
    const Duration longest = longest_gap();
    double y = top;
    for (std::size_t i = 0; i < moments_.size(); ++i) {
      Moment& moment = moments_[i];
      if (i > 0 && moment.at - moments_[i - 1].at > longest) {
        folds_.emplace_back(y + fold_height / 2 + 3, moment.at - moments_[i - 1].at);
        y += fold_height;
      }
      y += moment.kind == Kind::sending ? after_sending : line_height;
      moment.y = y;
      if (moment.kind == Kind::sending) sent_at_[moment.message] = y;
    }
    bottom_ = y + 8;
  }

  std::string lines() {
    std::string out;
    for (const auto& [name, x] : lanes_) {
      put_text(out, x, top - 10, "label middle", brief(name, 8));
      put(out, "<line x1='{0:.1f}' x2='{0:.1f}' y1='{1:.1f}' y2='{2:.1f}' class='lane'/>\n", x,
          top - 4, bottom_);
    }
    for (const auto& [y, length] : folds_) {
      put(out, "<rect x='{:.1f}' y='{:.1f}' width='{:.1f}' height='{:.1f}' class='fold'/>\n",
          times_end, y - fold_height / 2 + 3, words_from_ - times_end - 8, fold_height - 4);
      put_text(out, words_from_, y + 4, "note", fmt::format("{} later", seconds(length)));
    }
    return out;
  }

  std::size_t letters() const {
    return static_cast<std::size_t>((page_width - words_from_) / letter_width);
  }

  void put_time(std::string& out, const Moment& moment) {
    const std::string words = seconds(moment.at);
    if (words == last_time_) return;
    last_time_ = words;
    put_text(out, times_end - 8, moment.y + 4, "note end", words);
  }

  void draw(std::string& out, const Moment& moment) {
    switch (moment.kind) {
      case Kind::sending:
        return;
      case Kind::arrival:
      case Kind::loss:
        return draw_message(out, moment);
      case Kind::mark:
        put_time(out, moment);
        put(out, "<circle cx='{:.1f}' cy='{:.1f}' r='4' class='mark'/>\n",
            lanes_.at(moment.mark->mark->node), moment.y);
        put_text(out, words_from_, moment.y + 4, "label",
                 brief(moment.mark->mark->node + ": " + moment.mark->label, letters()));
        return;
      case Kind::conflict:
      case Kind::end: {
        put_time(out, moment);
        const BrokenInvariant::LoggedEvent* event = moment.event;
        const auto lane = lanes_.find(event != nullptr ? event->node : subject_.node);
        if (lane != lanes_.end()) {
          put(out, "<path d='M{:.1f} {:.1f}l6 6l-6 6l-6 -6z' class='broken'/>\n", lane->second,
              moment.y - 6);
        }
        put_text(
            out, words_from_, moment.y + 4, "label impossible",
            brief(event != nullptr ? event->node + " logs " + event->words : broken_, letters()));
        return;
      }
    }
  }

  void draw_message(std::string& out, const Moment& moment) {
    const LoggedMessage& message = *moment.message->message;
    const bool arrived = moment.kind == Kind::arrival;
    const double from = lanes_.at(message.from), to = lanes_.at(message.to);
    const double begin = sent_at_.at(moment.message);
    // One that does not arrive ends just short of its destination, away from other lanes.
    const double end = arrived ? to : to - std::clamp((to - from) * 0.3, -12.0, 12.0);
    const bool is_own = message.from == subject_.node || message.to == subject_.node;
    put(out, "<g class='message{}{}'><title>{}</title>\n",
        !arrived && message.is_lost ? " lost" : "", is_own ? " own" : "",
        escape_markup(shown(fmt::format("{} to {}, sent at {}{}: {}", message.from, message.to,
                                        seconds(message.sent), fate(message),
                                        message.message.wire_body().to_string()),
                            max_tip_size)));
    put(out, "<line x1='{:.1f}' y1='{:.1f}' x2='{:.1f}' y2='{:.1f}'/>\n", from, begin, end,
        moment.y);
    if (arrived) {
      put_head(out, from, begin, end, moment.y);
    } else if (message.is_lost) {
      put(out, "<path d='M{0:.1f} {1:.1f}l8 8m0 -8l-8 8' class='cross'/>\n", end - 4, moment.y - 4);
    }
    out += "</g>\n";
    put_time(out, moment);
    const std::string remark = arrived ? "" : message.is_lost ? " (lost)" : " (in flight)";
    const std::string words =
        fmt::format("{} to {}: {}", message.from, message.to, moment.message->label);
    put_text(out, words_from_, moment.y + 4, is_own ? "label" : "label soft",
             brief(words, letters() - remark.size()) + remark);
  }

  static std::string fate(const LoggedMessage& message) {
    if (message.arrived) return ", received at " + seconds(*message.arrived);
    return message.is_lost ? ", lost" : "";
  }

  static void put_head(std::string& out, double x1, double y1, double x2, double y2) {
    constexpr double length = 8, half = 3.2;
    const double size = std::max(0.1, std::hypot(x2 - x1, y2 - y1));
    const double dx = (x2 - x1) / size, dy = (y2 - y1) / size;
    const double x = x2 - dx * length, y = y2 - dy * length;
    put(out, "<path d='M{:.1f} {:.1f}L{:.1f} {:.1f}L{:.1f} {:.1f}z' class='head'/>\n", x2, y2,
        x - dy * half, y + dx * half, x + dy * half, y - dx * half);
  }

  const MessageChoice& choice_;
  const MessageSubject& subject_;
  const std::string& broken_;
  std::map<std::string, double> lanes_;
  std::map<const ChosenMessage*, double> sent_at_;
  std::vector<Moment> moments_;
  std::vector<std::pair<double, Duration>> folds_;
  std::string last_time_;
  double words_from_ = 0;
  double bottom_ = 0;
};

}  // namespace

std::string message_chart(const MessageChoice& choice, const MessageSubject& subject,
                          const std::string& broken) {
  if (choice.messages.empty() && subject.events.empty()) return "";
  return Diagram(choice, subject, broken).draw();
}

}  // namespace faultrig
