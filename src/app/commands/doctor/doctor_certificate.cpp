// The certificate of the API: what the running node reports, otherwise what the files have.
#include <fmt/format.h>

#include "app/commands/doctor/doctor.h"
#include "app/node/api_certificate.h"

namespace holdfast::app {
namespace {

constexpr const char* certificate_subject = "certificate";
constexpr const char* renewal = "renew it; the node uses the new one without a restart";

std::string days_text(uint64_t seconds) {
    return fmt::format("{:.1f} days", static_cast<double>(seconds) / (24 * 3600));
}

Diagnosis diagnose_time(uint64_t seconds_left, bool expires_soon,
                        const std::optional<std::string>& issuer) {
    if (seconds_left == 0)
        return {.subject = certificate_subject,
                .health = Health::bad,
                .found = "the API's certificate has expired, so clients refuse it" +
                         api::cause_of_end(issuer),
                .repair = renewal};
    const std::string found = "the API's certificate is valid for another " +
                              days_text(seconds_left) + api::cause_of_end(issuer);
    if (!expires_soon)
        return {.subject = certificate_subject, .health = Health::good, .found = found};
    return {.subject = certificate_subject,
            .health = Health::warning,
            .found = found,
            .repair = renewal};
}

}  // namespace

Diagnosis examine_certificate(const Config& config) {
    const auto certificate = read_certificate(config);
    if (!certificate)
        return {.subject = certificate_subject,
                .health = Health::bad,
                .found = certificate.error().detail,
                .repair =
                    "the node does not start with it: correct the file, or tls.certificate "
                    "and tls.key"};
    const api::ServerTls tls({}, *certificate);
    return diagnose_time(tls.seconds_left(), tls.expires_soon(),
                         (*certificate)->issuer_that_ends());
}

Diagnosis examine_certificate(const StatusResponse& status) {
    const auto& served = status.certificate;
    if (!served)
        return {.subject = certificate_subject,
                .health = Health::warning,
                .found = "the node runs without TLS: it started before tls.certificate was set",
                .repair = "restart it, once `holdfast status --can-stop` succeeds"};
    if (!served->problem.empty())
        return {.subject = certificate_subject,
                .health = Health::warning,
                .found = fmt::format("the node keeps its old certificate for another {}, because "
                                     "the new one cannot be used: {}",
                                     days_text(served->seconds_left), served->problem),
                .repair = "correct the file: the node reads it again by itself"};
    if (served->seconds_left > 0 && !served->refusal.empty())
        return {.subject = certificate_subject,
                .health = Health::bad,
                .found = "the API's certificate " + served->refusal,
                .repair = renewal};
    const std::string& issuer = served->ending_issuer;
    return diagnose_time(served->seconds_left, served->expires_soon,
                         issuer.empty() ? std::nullopt : std::optional(issuer));
}

}  // namespace holdfast::app
