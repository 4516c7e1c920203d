#include "harness/run/history_recorder.hpp"

#include <fmt/format.h>

#include <memory>

#include "checkers/history/jsonl.hpp"

namespace faultrig {

std::string to_stored_line(const Event& event) {
  std::string line = to_json_line(event);
  if (event.index == 0) {
    line.pop_back();
    line += fmt::format(",\"format\":{}}}", history_format);
  }
  return line;
}

HistoryRecorder::Store HistoryRecorder::file_at(const std::filesystem::path& path) {
  return [file = std::make_shared<LineFile>(path)](const std::string& line) { file->append(line); };
}

void HistoryRecorder::append(const std::string& line) {
  try {
    store_(line);
  } catch (const EnvironmentError& error) {
    failure_ = error;
  }
}

void HistoryRecorder::write(const Event& event) {
  if (failure_) return;
  if (store_) append(to_stored_line(event));
  if (failure_) return;
  count(event);
  if (on_event_) on_event_(event);
}

void HistoryRecorder::note(Time time, std::string_view f, const Value& value) {
  if (store_ && !failure_) append(to_json_line(time, f, value));
}

void HistoryRecorder::count(const Event& event) {
  switch (event.type) {
    case EventType::invoke:
      return;
    case EventType::ok:
      ++ok_;
      if (expects_ok_ && !first_ok_) first_ok_ = event.time;
      return;
    case EventType::fail:
      ++fail_;
      return;
    case EventType::info:
      ++info_;
      return;
  }
}

}  // namespace faultrig
