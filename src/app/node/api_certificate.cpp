// Files are compared by their content: links, dates and file systems then do not matter.
#include "app/node/api_certificate.h"

#include <thread>

#include <pthread.h>
#include <sys/stat.h>

#include "app/config/encrypted_key.h"
#include "app/node/core_loop.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

using CertificateResult = Result<std::shared_ptr<const api::TlsCertificate>>;

Result<api::PemFile> read_pem(const Config& config, const std::string& file) {
    if (file.empty()) return api::PemFile{};
    constexpr size_t file_bytes_max = size_t{4} << 20;  // a list of revoked certificates can grow
    const auto path = config.path(file);
    const auto bytes = storage::read_file(path, file_bytes_max);
    if (!bytes) return fail(api::errc::tls_unusable, bytes.error().detail);
    return api::PemFile{.name = path.string(), .text = std::string(text_of(*bytes))};
}

/// A group may read it, so that root can renew a key of the service.
Status check_key_access(const std::filesystem::path& key) {
    struct stat about{};
    const bool is_file = ::stat(key.c_str(), &about) == 0 && S_ISREG(about.st_mode);
    if (!is_file || (about.st_mode & S_IRWXO) == 0) return {};
    return fail(api::errc::tls_unusable,
                fmt::format("{}: every user of this machine can read it: chmod o= {}", key.string(),
                            key.string()));
}

Result<api::TlsFiles> read_tls_files(const Config& config) {
    TRY(check_key_access(config.path(config.tls.key)));
    api::TlsFiles files;
    files.certificate = TRY(read_pem(config, config.tls.certificate));
    files.key = TRY(read_pem(config, config.tls.key));
    files.client_ca = TRY(read_pem(config, config.tls.client_ca));
    return files;
}

CertificateResult certificate_of(const api::TlsFiles& files) {
    return api::TlsCertificate::create(files, [&files]() -> Result<std::string> {
        auto passphrase = passphrase_of(files.key.name);
        if (!passphrase && passphrase.error().detail.empty())
            return fail(errc::key_locked,
                        fmt::format("name a file that has it in {}", passphrase_variable));
        return passphrase;
    });
}

api::ServerTls::Rules rules_of(const Config::Tls& tls) {
    api::ServerTls::Rules rules{.rights = {},
                                .is_client_required = tls.client_required,
                                .allows_local_http = tls.local_http};
    for (const std::string& client : tls.clients)
        rules.rights.push_back(*api::parse_client_right(client));
    return rules;
}

}  // namespace

CertificateResult read_certificate(const Config& config) {
    const auto files = TRY(read_tls_files(config));
    auto found = TRY(certificate_of(files));
    const std::string problem = found->refusal();
    if (problem.empty()) return found;
    return fail(api::errc::tls_unusable, files.certificate.name + ": " + problem);
}

Result<std::unique_ptr<CertificateWatch>> CertificateWatch::start(const Config& config,
                                                                  Logger logger) {
    if (config.tls.certificate.empty()) return nullptr;
    // A renewal replaces the files one after the other.
    constexpr int tries = 5;
    for (int left = tries;; --left) {
        auto files = read_tls_files(config);
        auto first = files ? certificate_of(*files) : std::unexpected(files.error());
        if (!first && left > 1) {
            std::this_thread::sleep_for(std::chrono::seconds(1));
            continue;
        }
        if (!first) return std::unexpected(first.error());
        if (const std::string problem = (*first)->refusal(); !problem.empty())
            logger.error("api", "{} {}: clients will refuse it, so renew it",
                         files->certificate.name, problem);
        return std::unique_ptr<CertificateWatch>(
            new CertificateWatch(config, std::move(logger), std::move(*files), std::move(*first)));
    }
}

CertificateWatch::CertificateWatch(const Config& config, Logger logger, api::TlsFiles files,
                                   std::shared_ptr<const api::TlsCertificate> first)
    : config_(config),
      logger_(std::move(logger)),
      used_(std::move(files)),
      seen_(used_),
      tls_(std::make_shared<api::ServerTls>(rules_of(config.tls), std::move(first))),
      thread_([this](const std::stop_token& stop) { watch(stop); }) {
    ::pthread_setname_np(thread_.native_handle(), "certificate");
}

void CertificateWatch::watch(const std::stop_token& stop) {
    UniqueLock lock(mutex_);
    while (!stop.stop_requested()) {
        look();
        if (tls_->expires_soon() && late_gate_.pass(SystemClock().now()))
            logger_.warn("api", "the API's certificate expires in {:.1f} days{}: renew it",
                         static_cast<double>(tls_->seconds_left()) / (24 * 3600),
                         api::cause_of_end(tls_->certificate()->issuer_that_ends()));
        wake_.wait_for(lock.native(), stop, std::chrono::seconds(1), [] { return false; });
    }
}

void CertificateWatch::use(const api::TlsFiles& files,
                           std::shared_ptr<const api::TlsCertificate> next) {
    used_ = files;
    tls_->replace(std::move(next));
}

void CertificateWatch::look() {
    // The files are written one after the other, so only a second look shows a mistake.
    const auto files = read_tls_files(config_);
    const api::TlsFiles found = files.value_or(api::TlsFiles{});
    const bool is_final = found == std::exchange(seen_, found);
    if (!files) return is_final ? report(describe(files.error())) : void();
    if (found == used_) return tls_->set_problem("");
    const auto next = certificate_of(found);
    std::string problem = next ? (*next)->refusal() : next.error().detail;
    // An old certificate is better than none, but no reason to give up a valid one.
    if (next && (problem.empty() || !tls_->certificate()->refusal().empty())) {
        use(found, *next);
        return logger_.info("api", "new connections get the new certificate of {}",
                            found.certificate.name);
    }
    if (!is_final) return;
    if (next) problem = found.certificate.name + ": " + problem;
    // Clients that were revoked must not wait for a better certificate of this node.
    const api::TlsFiles kept{
        .certificate = used_.certificate, .key = used_.key, .client_ca = found.client_ca};
    if (kept != used_)
        if (auto same = certificate_of(kept)) use(kept, *same);
    report(problem);
}

void CertificateWatch::report(const std::string& problem) {
    if (tls_->problem() == problem) return;
    tls_->set_problem(problem);
    logger_.error("api",
                  "the API keeps its present certificate, because the new one is unusable: {}",
                  problem);
}

}  // namespace holdfast::app
