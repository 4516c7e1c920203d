#include "live/clients/client_run.hpp"

#include <algorithm>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "live/http/message.hpp"

namespace faultrig::live {
namespace {

constexpr std::size_t max_transcribed_requests = 100, max_transcribed_text = 400;
// Responses are masked before they are shortened, so more of them is kept at first.
constexpr std::size_t max_raw_response = 4096;

bool is_resp_length(std::string_view line) {
  return (line.starts_with('*') || line.starts_with('$')) && line.size() > 1 &&
         line.find_first_not_of("-0123456789", 1) == std::string_view::npos;
}

// Joins the chunks of an HTTP response, which may be cut off.
std::string with_plain_body(std::string bytes) {
  if (!bytes.starts_with("HTTP/1.")) return bytes;
  try {
    HttpAnswerReader response({});
    response.feed(bytes);
    if (!response.has_header() || response.header("Transfer-Encoding").empty()) return bytes;
    return bytes.substr(0, bytes.find("\r\n")) + "\r\n\r\n" + response.body();
  } catch (const HttpError&) {
    return bytes;
  }
}

// Leaves out what only frames a message: HTTP's headers, and the lengths of Redis's protocol.
std::string without_framing(std::string_view bytes) {
  const std::string_view first_line = bytes.substr(0, bytes.find("\r\n"));
  std::string text;
  if (first_line.starts_with("HTTP/1.") || first_line.ends_with(" HTTP/1.1")) {
    text = first_line;
    const std::size_t body = bytes.find("\r\n\r\n");
    bytes = body == std::string_view::npos ? "" : bytes.substr(body + 4);
  }
  const bool is_resp = text.empty() && (bytes.starts_with('*') || bytes.starts_with('$'));
  while (!bytes.empty()) {
    const std::size_t end = std::min(bytes.find_first_of("\r\n"), bytes.size());
    const std::string_view line = bytes.substr(0, end);
    bytes.remove_prefix(std::min(end + 1, bytes.size()));
    const bool is_length = is_resp && is_resp_length(line);
    if (line.empty() || (is_length && line != "$-1" && line != "*0")) continue;
    if (!text.empty()) text += ' ';
    text += !is_length ? line : line == "*0" ? "(empty)" : "(nil)";
  }
  return text;
}

}  // namespace

void Transcriber::begin(int worker, ProcessId process) {
  if (!is_on()) return;
  by_worker_[worker] = by_process_[process] = std::make_shared<std::vector<SentRequest>>();
}

Transcriber::Requests Transcriber::requests_of(int worker) const {
  const auto found = by_worker_.find(worker);
  return found != by_worker_.end() ? found->second : std::make_shared<std::vector<SentRequest>>();
}

void Transcriber::note_written(int worker, std::string_view bytes, const Secrets& secrets) {
  if (!is_on() || bytes.find('\0') != std::string_view::npos) return;
  const Requests requests = requests_of(worker);
  if (requests->size() >= max_transcribed_requests) return;
  const std::string text = without_framing(secrets.masked(std::string(bytes)));
  requests->push_back({.sent = now(), .request = shortened(text, max_transcribed_text)});
}

void Transcriber::note_read(int worker, std::string_view bytes) {
  if (!is_on()) return;
  const Requests requests = requests_of(worker);
  if (requests->empty()) return;
  SentRequest& last = requests->back();
  last.answered = now();
  last.response +=
      bytes.substr(0, max_raw_response - std::min(max_raw_response, last.response.size()));
}

std::vector<SentRequest> Transcriber::finish(ProcessId process, const Secrets& secrets) {
  const auto found = by_process_.extract(process);
  if (found.empty()) return {};
  std::vector<SentRequest> requests = *found.mapped();
  for (SentRequest& each : requests) {
    const bool is_cut = each.response.size() >= max_raw_response;
    std::string text = without_framing(secrets.masked(with_plain_body(std::move(each.response))));
    // The end of a response that was cut may be the beginning of a secret.
    if (is_cut) text = text.substr(0, std::min(text.size() / 2, max_transcribed_text)) + " ...";
    each.response = is_cut ? std::move(text) : shortened(text, max_transcribed_text);
  }
  return requests;
}

}  // namespace faultrig::live
