// HTTP for the lab, on the loopback address only. It applies the guards and the limits, and knows
// no route.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/result.h"

namespace holdfast::app {

// Which requests the lab takes: those of its own page, and of programs on this machine. A page of
// any other origin can link to it, and nothing more.

struct LabRequest {
    std::string method = "GET", path = "/", query = {};
    // Headers; empty: absent.
    std::string host = {}, origin = {}, fetch_site = {}, content_type = {};
    std::string body = {};
};

/// Errors: errc::lab_forbidden, errc::lab_not_json.
Status check_guards(const LabRequest& request);

inline constexpr size_t lab_connections_max = 64;
inline constexpr size_t lab_body_bytes_max = 4 << 10;

struct LabResponse {
    std::string body;
    std::string_view content_type = "application/json";
};
/// Call it once, on any thread, while the server exists.
using LabReply = std::function<void(Result<LabResponse>)>;
/// Runs on the server's thread, and must not block.
using LabHandler = std::function<void(const LabRequest&, LabReply)>;

class LabServer {
  public:
    /// At `port`, or at any free one if that is 0 or in use. Errors: errc::lab_off.
    static Result<std::unique_ptr<LabServer>> listen(uint16_t port);
    LabServer();
    ~LabServer();
    LabServer(const LabServer&) = delete;
    LabServer& operator=(const LabServer&) = delete;

    [[nodiscard]] uint16_t port() const;
    /// Starts its thread. Connections wait until then.
    void serve(LabHandler handler);
    /// The handler is not called after this.
    void stop();

  private:
    struct Inner;
    std::unique_ptr<Inner> inner_;
};

}  // namespace holdfast::app
