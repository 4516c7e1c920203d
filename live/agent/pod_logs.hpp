// The logs of a pod's containers, read from the files that kubelet keeps on the node:
// FOLDER/CONTAINER/N.log, where N counts the container's restarts. These are what `kubectl logs`
// and `kubectl logs --previous` print, and reading them here loses no line at a restart.
//
// A line is "TIME STREAM F|P TEXT", where P means that the text continues in the next line of that
// stream, or one of Docker's JSON objects. Source: the kubelet's CRI logging proposal.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Turns the bytes of one log file into whole lines of the container's output.
class ContainerLogDecoder {
 public:
  // Consumes the next bytes of the log file, and appends the container's completed lines to
  // `output`. Anything incomplete is kept for the next call.
  void decode(std::string_view bytes, std::string& output);

 private:
  // Decodes one CRI or Docker JSON record, and appends to `output` the line that it completes, if
  // any. A malformed record is skipped.
  void decode_record(std::string_view record, std::string& output);
  std::string record_;
  std::string partial_[2];  // the unfinished lines of standard output and standard error
};

class PodLogs {
 public:
  explicit PodLogs(std::filesystem::path folder) : folder_(std::move(folder)) {}

  bool exist() const;  // whether the pod's log folder is there
  // Lets `read` advance to the log file of this restart. The first call for a container starts at
  // that file, and at its end if `skips_past` is set.
  void allow(const std::string& container, std::int64_t restart, bool skips_past);
  // Returns the complete lines written since the last call.
  std::string read();

 private:
  struct Log {
    std::int64_t restart = 0, allowed = 0;
    Descriptor file;
    ContainerLogDecoder decoder;
  };
  std::filesystem::path path_of(const std::string& container, const Log& log) const;
  // Appends a bounded amount of one container's new lines to `output`. It follows log rotation, and
  // restarts up to `log.allowed`.
  void read(const std::string& container, Log& log, std::string& output);

  std::filesystem::path folder_;
  std::map<std::string, Log> logs_;
};

}  // namespace faultrig::live
