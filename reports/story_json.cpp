// A story for programs: every sentence with the operations that it is about.
#include "checkers/history/shown_text.hpp"
#include "reports/json.hpp"

namespace faultrig {
namespace {

Value doubts_value(const std::vector<FalseAlarm>& doubts) {
  Value::List texts;
  for (const FalseAlarm& doubt : doubts) texts.emplace_back(doubt.text());
  return texts;
}

Value sentences_value(const std::vector<Sentence>& sentences) {
  Value::List list;
  for (const Sentence& sentence : sentences) {
    const Value::List events(sentence.operations.begin(), sentence.operations.end());
    list.push_back(
        Value::map({{"text", visible_line(sentence.text)}, {"operations", Value(events)}}));
  }
  return Value(std::move(list));
}

Value faults_value(const Chapter& chapter) {
  if (!chapter.in_force) return {};
  Value::List list;
  for (const FaultInForce& fault : *chapter.in_force) {
    list.push_back(
        Value::map({{"text", visible_line(fault.words)}, {"remark", visible_line(fault.remark)}}));
  }
  return Value(std::move(list));
}

}  // namespace

Value to_value(const Story& story) {
  Value::List chapters;
  for (const Chapter& chapter : story.chapters) {
    chapters.push_back(Value::map({{"checker", chapter.checker},
                                   {"headline", visible_line(chapter.headline)},
                                   {"promise", chapter.promise},
                                   {"steps", sentences_value(chapter.steps)},
                                   {"certain", sentences_value(chapter.certain)},
                                   {"in_force", faults_value(chapter)},
                                   {"doubts", doubts_value(chapter.doubts)},
                                   {"helps", sentences_value(chapter.helps)}}));
  }
  return Value(std::move(chapters));
}

}  // namespace faultrig
