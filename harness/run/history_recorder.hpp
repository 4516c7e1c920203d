// Writes the history of a run to its file as it happens, and keeps the figures that a progress
// display and the run record want. A write that the machine refuses must not unwind through a
// driver's event loop: it is remembered, and the run asks for it.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>

#include "checkers/history/event.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {

// An event as it is stored, without the line end: the first names the format of the file.
std::string to_stored_line(const Event& event);

class HistoryRecorder {
 public:
  // Takes a line without its end. Throws EnvironmentError.
  using Store = std::function<void(const std::string&)>;
  // Throws EnvironmentError.
  static Store file_at(const std::filesystem::path& path);

  // Either may be empty.
  HistoryRecorder(Store store, std::function<void(const Event&)> on_event)
      : store_(std::move(store)), on_event_(std::move(on_event)) {}

  // After a failure nothing more is written, so that the file stays a prefix of the history.
  void write(const Event& event);
  // A line of the nemesis among the events.
  void note(Time time, std::string_view f, const Value& value);
  const std::optional<EnvironmentError>& failure() const { return failure_; }

  // From now on the next ok is the first.
  void expect_ok() {
    expects_ok_ = true;
    first_ok_.reset();
  }
  const std::optional<Time>& first_ok() const { return first_ok_; }

  std::int64_t ok() const { return ok_; }
  std::int64_t fail() const { return fail_; }
  std::int64_t info() const { return info_; }

 private:
  void append(const std::string& line);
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
