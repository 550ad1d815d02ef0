// Pieces from a running node over JSON-RPC, or from a stopped one's store.
#include "app/backup/backup_origin.h"

#include <map>

#include <fmt/format.h>

#include "api/service/backend.h"
#include "app/client/rpc_client.h"
#include "app/client/status_response.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/keys.h"
#include "base/retry.h"
#include "ledger/ledger_view.h"
#include "ledger/state/meta.h"
#include "ledger/state/recent_past.h"
#include "ledger/state/store_layout.h"
#include "node/shared/config.h"
#include "storage/placed_folder.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

constexpr size_t piece_bytes = 1 << 20;
constexpr uint64_t copy_timeout_ms = 60'000;
constexpr uint64_t status_timeout_ms = 3'000;

/// A node that does not know the method is older, or was asked at its public listener.
Error explain_refusal(const CallError& error, const std::string& endpoint) {
    if (error.http_status == 401 && !error.name.starts_with("token."))
        return {.code = error.code,
                .detail = endpoint +
                          ": this listener asks for a token: give --config, or --token "
                          "with the file that listen.operator_token names"};
    for (const Errc code : {api::errc::copies_busy, api::errc::copy_ended})
        if (error.is(code)) return {.code = code, .detail = endpoint};
    if (!error.is(RpcFailure::unknown_method)) return {error.code, error.detail, error.repair};
    const bool is_public = error.name == "api.operator_only";
    return {
        .code = error.code,
        .detail = fmt::format(
            "{}: {}", endpoint,
            is_public
                ? "this is the public listener; use the node's listen.operator, or give --config"
                : "this node is older than `holdfast backup`; stop it, and give --config "
                  "to copy from its folder")};
}
Error explain_refusal(const Error&, const std::string&) = delete;

/// A null in `next` ends a copy. So a response without that field must not pass for the last one.
void read_records_and_next(Fields& json, Bytes& records, auto& next) {
    json("records", records)("next", next);
    if (!json.whole().contains("next")) json.refuse("next", "present");
}

/// holdfast_backup.
struct CopyPiece {
    uint64_t copy = 0;
    uint64_t store_bytes = 0;  ///< only in the first piece
    Bytes records;
    std::optional<Bytes> next;
    void read(Fields& json) {
        read_records_and_next(json("copy", copy).if_present("storeBytes", store_bytes), records,
                              next);
    }
};

/// holdfast_oldBlocks.
struct OldBlocksPart {
    Bytes records;
    std::optional<uint64_t> next;
    void read(Fields& json) { read_records_and_next(json, records, next); }
};

/// The pieces of one copy, one call each.
class RunningPieces {
  public:
    explicit RunningPieces(std::shared_ptr<RpcClient> client) : client_(std::move(client)) {}
    /// A node keeps only few copies, so a backup that fails frees its place.
    ~RunningPieces() {
        if (copy_ != 0) std::ignore = client_->call("holdfast_backup", {copy_, nullptr});
    }
    RunningPieces(const RunningPieces&) = delete;
    RunningPieces& operator=(const RunningPieces&) = delete;

    Result<uint64_t> begin() {
        TRY(send_request({}));
        return store_bytes_;
    }
    Result<std::optional<Bytes>> next() {
        if (!waiting_ && copy_ == 0) return std::optional<Bytes>();
        if (!waiting_) TRY(send_request({copy_, to_hex0x(place_)}));
        return std::exchange(waiting_, std::nullopt);
    }
    void skip_to(const Bytes& cursor) { place_ = std::max(place_, cursor); }

  private:
    Status send_request(json::array params) {
        auto piece = client_->fetch<CopyPiece>("holdfast_backup", std::move(params));
        if (!piece && piece.error().code == errc::rpc_unreachable) copy_ = 0;
        if (!piece) return std::unexpected(explain_refusal(piece.error(), client_->url()));
        if (store_bytes_ == 0) store_bytes_ = piece->store_bytes;
        copy_ = piece->next ? piece->copy : 0;
        place_ = piece->next.value_or(Bytes{});
        waiting_ = std::move(piece->records);
        return {};
    }

    std::shared_ptr<RpcClient> client_;
    uint64_t copy_ = 0;  ///< 0: nothing follows
    uint64_t store_bytes_ = 0;
    Bytes place_;
    std::optional<Bytes> waiting_;
};

/// Fetches the range in parts, since an answer has a limited size.
CallResult<Bytes> request_range(RpcClient& client, Height height) {
    Bytes range;
    for (std::optional<uint64_t> at = 0; at;) {
        const auto part =
            TRY(client.fetch<OldBlocksPart>("holdfast_oldBlocks", {height.value, *at}));
        if (part.records.empty())
            return fail(errc::rpc_malformed, client.url() + ": the answer has no records");
        append(range, part.records);
        at = part.next;
        if (at && *at != range.size())
            return fail(errc::rpc_malformed,
                        client.url() + ": the parts of a range do not fit together");
    }
    return range;
}

/// Retries, because members may be away for a moment, and a busy node may refuse.
Result<Bytes> fetch_old_blocks(RpcClient& client, Height height) {
    constexpr int attempts = 5;
    Retry retry({.first = std::chrono::milliseconds(250), .cap = std::chrono::seconds(4)},
                height.value);
    for (int attempt = 1;; ++attempt) {
        auto range = request_range(client, height);
        if (range) return range;
        const auto& error = range.error();
        if (error.is(RpcFailure::unknown_method))
            return fail(error.code,
                        "this node's program is too old to send earlier ones; install this version "
                        "there, and make another backup");
        if (error.is(node::errc::not_archived))
            return fail(
                error.code,
                "the archive lacks earlier ones; copy from a node that keeps all, if there is one");
        if (attempt == attempts) return range;
        std::this_thread::sleep_for(retry.next());
    }
}

Result<chain::Genesis> fetch_genesis(RpcClient& client) {
    const auto response = client.fetch<GenesisResponse>("holdfast_genesis");
    if (!response) return std::unexpected(explain_refusal(response.error(), client.url()));
    auto genesis = chain::parse_genesis(json::serialize(response->file));
    if (genesis && chain::genesis_hash(*genesis) != response->hash)
        return fail(errc::rpc_malformed,
                    client.url() + ": its genesis does not match its hash; give --config");
    return genesis;
}

/// A node that was killed has its newest blocks only in the journal, and executes them again at the
/// next start. A clean stop writes to the store last, if there is anything to write.
bool may_lack_blocks(const std::filesystem::path& data) {
    std::error_code error;
    const auto flushed = std::filesystem::last_write_time(store_folder(data) / "FLUSHED", error);
    if (error) return false;
    for (const auto& file : std::filesystem::directory_iterator(journal_folder(data), error))
        if (storage::is_own_name(file.path().filename().native()) &&
            file.last_write_time(error) > flushed && !error)
            return true;
    return false;
}

/// `config` has what is known of the node; if it is null, the node is asked for its genesis.
Result<BackupOrigin> begin_running(const OperatorAccess& access, const Config* config) {
    const auto client = std::make_shared<RpcClient>(access.endpoint, copy_timeout_ms);
    client->set_token(access.token);
    BackupOrigin origin;
    origin.genesis = TRY(config == nullptr ? fetch_genesis(*client)
                                           : read_genesis(config->path(config->genesis)));
    const auto node = TRY(client->fetch<StatusResponse>("holdfast_status")).facts;
    if (config != nullptr)
        origin.config = *config;
    else if (node)
        origin.config.id = std::max<uint64_t>(1, node->self.value);
    else
        return fail(
            errc::rpc_refused,
            client->url() + ": it is too busy to report its id; try again, or give --config");
    if (!node || node->state != "running")
        origin.note = fmt::format(
            "this node is {}, so the others may be further: see `holdfast "
            "status`, and ask one of them",
            node ? node->state : "too busy to report its state");
    origin.name = fmt::format("node {}, running, at {}", origin.config.id, client->url());
    const auto pieces = std::make_shared<RunningPieces>(client);
    origin.store_bytes = TRY(pieces->begin());
    origin.next = [pieces] { return pieces->next(); };
    origin.skip_to = [pieces](const Bytes& cursor) { pieces->skip_to(cursor); };
    origin.old_blocks = [client](Height height) { return fetch_old_blocks(*client, height); };
    return origin;
}

Result<Bytes> fail_old_blocks(const env::StateView& view, Height height, bool is_backup) {
    const bool is_archived =
        height.value <= ledger::meta_number(view, ledger::keys::archived).value_or(0);
    return fail(
        node::errc::out_of_reach,
        is_backup ? "those before it were not in the backup that this is made of"
        : is_archived
            ? "those before it are with the other members; to have them too, "
              "back this node up while it runs"
            : "this node lacks earlier ones; copy from one that keeps all, if there is one");
}

Result<BackupOrigin> origin_stopped(const Config& config, storage::FolderLock lock) {
    struct Reading {
        storage::FolderLock lock;
        std::unique_ptr<env::StateStore> store;
        std::shared_ptr<const env::StateView> view;
        Bytes cursor;
        bool done = false;
    };
    auto genesis = TRY(read_genesis(config.path(config.genesis)));
    const auto folder = store_folder(config.path(config.data));
    auto store = TRY(storage::open_rocks_store(folder, {.read_only = true, .check_tables = true}));
    auto view = store->snapshot();
    const auto reading = std::make_shared<Reading>(Reading{
        .lock = std::move(lock), .store = std::move(store), .view = std::move(view), .cursor = {}});
    return BackupOrigin{
        .name = fmt::format("node {}, stopped, in {}", config.id, config.folder.string()),
        .genesis = std::move(genesis),
        .config = config,
        .store_bytes = storage::store_bytes(folder, config.store.write_buffer_bytes),
        .note = may_lack_blocks(config.path(config.data))
                    ? "this node may not have stopped in order: then its newest blocks are in its "
                      "journal alone; to be sure, start it, and back it up while it runs"
                    : "",
        .next = [reading]() -> Result<std::optional<Bytes>> {
            if (reading->done) return std::optional<Bytes>();
            Bytes piece = storage::read_records(*ledger::without_recent_past(reading->view),
                                                reading->cursor, piece_bytes);
            reading->done = reading->cursor.empty();
            return std::optional(std::move(piece));
        },
        .old_blocks =
            [reading, is_backup = is_restored(config.path(config.data))](Height height) {
                return fail_old_blocks(*reading->view, height, is_backup);
            },
        .skip_to =
            [reading](const Bytes& cursor) {
                reading->cursor = std::max(reading->cursor, cursor);
            }};
}

Result<OperatorAccess> access_of(const Config& config) {
    if (config.listen.operators.empty())
        return fail(errc::config_invalid,
                    fmt::format("node {} runs and has no listen.operator: set it, or stop the node "
                                "for the backup. Both interrupt the node, so first check `holdfast "
                                "status --can-stop`",
                                config.id));
    OperatorAccess access{.endpoint = local_address(config, config.listen.operators).text(),
                          .token = {}};
    if (config.listen.operator_token.empty()) return access;
    const auto key = TRY(read_node_key(config.path(config.listen.operator_token)));
    access.token = to_hex(key.view());
    return access;
}

/// The lowest is the best; null: the node does not answer.
std::optional<int> rank_of(const Config& config) {
    const auto access = access_of(config);
    if (!access) return std::nullopt;
    RpcClient client(access->endpoint, status_timeout_ms);
    client.set_token(access->token);
    const auto status = client.fetch<StatusResponse>("holdfast_status");
    if (!status) return std::nullopt;
    const bool is_well = status->facts && status->facts->state == "running";
    const bool leads = status->facts && status->facts->agreement.role == "leader";
    return (is_well ? 0 : 2) + (leads ? 1 : 0);
}

Height settled_in(const Config& config) {
    const auto store =
        storage::open_rocks_store(store_folder(config.path(config.data)), {.read_only = true});
    return store ? ledger::LedgerView((*store)->snapshot()).settled() : Height{};
}

}  // namespace

Result<BackupOrigin> origin_running(const OperatorAccess& access) {
    return begin_running(access, nullptr);
}

Result<BackupOrigin> origin_of(const Config& config) {
    auto lock = storage::FolderLock::take_to_read(config.path(config.data));
    if (lock) return origin_stopped(config, std::move(*lock));
    if (lock.error().code != storage::errc::in_use) return std::unexpected(lock.error());
    return begin_running(TRY(access_of(config)), &config);
}

Result<BackupOrigin> origin_in(const std::filesystem::path& cluster) {
    std::multimap<int, Config> running;
    std::multimap<Height, Config> stopped;
    for (const ClusterNode& node : cluster_nodes(cluster)) {
        const auto config = read_config(node.config_file);
        if (!config) continue;
        if (storage::FolderLock::take_to_read(config->path(config->data)))
            stopped.emplace(settled_in(*config), *config);
        else if (const auto rank = rank_of(*config))
            running.emplace(*rank, *config);
    }
    if (!running.empty()) return origin_of(running.begin()->second);
    if (!stopped.empty()) return origin_of(stopped.rbegin()->second);
    return fail(errc::config_unreadable,
                fmt::format("{}: none of its folders has a node's config.toml, or no node answers",
                            cluster.string()));
}

}  // namespace holdfast::app
