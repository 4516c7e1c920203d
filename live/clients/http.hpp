// Clients of any HTTP interface, by templates (http_template.hpp). A read returns the whole
// response body, or the part that `answer` picks (http_template.hpp). live/clients/outcomes.cpp
// says what a status means.
//
// A `cas` template that uses {etag} takes two requests: `read` compares the value and gets the
// ETag, and the conditional request follows. The operation takes effect with the second, when the
// strong ETag proves that the value is still the one that was read (RFC 9110, 8.8.1 and 13.1.1).
#pragma once

#include <string>
#include <vector>

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

ClientMaker http_client(const ClientSettings& settings);

// Returns the operations that can have a template.
const std::vector<std::string>& http_operations();
// Throws UsageError if the workload needs a template that the settings lack.
void expect_http_templates(const ClientSettings& settings);

}  // namespace faultrig::live
