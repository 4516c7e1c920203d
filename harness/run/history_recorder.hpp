// Writes the history of a run as it happens, and counts the outcomes. A write error must not unwind
// through a driver's event loop, so it is kept until the run asks for it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/history/event.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {

// Returns the event's line in history.jsonl, without the newline. The first event also carries the
// file's format version.
std::string to_stored_line(const Event& event);

class HistoryRecorder {
 public:
  // Stores one line, which has no newline. Throws EnvironmentError.
  using Store = std::function<void(const std::string&)>;
  // Returns a Store that appends to this file. Throws EnvironmentError.
  static Store file_at(const std::filesystem::path& path);

  // Either may be empty.
  HistoryRecorder(Store store, std::function<void(const Event&)> on_event)
      : store_(std::move(store)), on_event_(std::move(on_event)) {}

  // Stores and counts the event, and passes it to `on_event`. Does nothing after a write error, so
  // that the file stays a prefix of the history.
  void write(const Event& event);
  // Writes a nemesis entry between the clients' events.
  void note(Time time, std::string_view f, const Value& value);
  // Returns the write error that ended the recording, if there was one.
  const std::optional<EnvironmentError>& failure() const { return failure_; }

  // Resets `first_ok`, which will then be the time of the next successful operation.
  void expect_ok() {
    expects_ok_ = true;
    first_ok_.reset();
  }
  // Returns the time of the first successful operation since `expect_ok`, if there was one.
  const std::optional<Time>& first_ok() const { return first_ok_; }

  std::int64_t ok() const { return ok_; }
  std::int64_t fail() const { return fail_; }
  std::int64_t info() const { return info_; }

 private:
  void append(const std::string& line);  // keeps a write error in `failure_`, without throwing
  // Counts a completion as ok, fail or info, and sets `first_ok` if a success is awaited.
  void count(const Event& event);

  Store store_;
  std::function<void(const Event&)> on_event_;
  std::optional<EnvironmentError> failure_;
  bool expects_ok_ = false;
  std::optional<Time> first_ok_;
  std::int64_t ok_ = 0;
  std::int64_t fail_ = 0;
  std::int64_t info_ = 0;
};

}  // namespace faultrig
