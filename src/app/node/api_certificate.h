// The certificate of the API in its files, which other programs replace while the node runs.
#pragma once

#include <condition_variable>
#include <thread>

#include "api/service/server_tls.h"
#include "app/config/config.h"
#include "base/log.h"
#include "base/mutex.h"

namespace holdfast::app {

/// Reads the files of `config.tls`. Errors: api::errc::tls_unusable, also for a certificate that is
/// out of date.
Result<std::shared_ptr<const api::TlsCertificate>> read_certificate(const Config& config);

/// Reads the files every second, on a thread of its own. If they have another certificate, new
/// connections get that. Otherwise the present one stays, whatever the files have.
class CertificateWatch {
  public:
    /// Null: there is no TLS. A certificate that is out of date is used, with a warning: the node
    /// may be needed for a quorum. Files that do not fit each other get some seconds. Errors: as
    /// above.
    static Result<std::unique_ptr<CertificateWatch>> start(const Config& config, Logger logger);

    [[nodiscard]] const std::shared_ptr<api::ServerTls>& tls() const { return tls_; }

  private:
    CertificateWatch(const Config& config, Logger logger, api::TlsFiles files,
                     std::shared_ptr<const api::TlsCertificate> first);
    void watch(const std::stop_token& stop);
    void look();
    void use(const api::TlsFiles& files, std::shared_ptr<const api::TlsCertificate> next);
    void report(const std::string& problem);

    Config config_;
    Logger logger_;
    api::TlsFiles used_;  ///< what the present certificate was made of
    api::TlsFiles seen_;  ///< at the last look, if they could not be used
    LogGate late_gate_{24h};
    std::shared_ptr<api::ServerTls> tls_;
    Mutex mutex_;  ///< guards nothing: a wait needs one
    std::condition_variable_any wake_;
    std::jthread thread_;  ///< last: it ends before what it uses
};

}  // namespace holdfast::app
