// A server chooses the ledger that a pass is signed for. So `shared.key` has no other use.
#include "app/private/audited_ledger.h"

#include "app/config/clocks.h"
#include "app/config/keys.h"
#include "app/private/inbox.h"
#include "app/private/inbox_claims.h"
#include "app/private/shared_node.h"
#include "ledger/queries/prove.h"
#include "private/auditor/errors.h"
#include "private/group/errors.h"

namespace holdfast::app {
namespace {

/// holdfast_genesis.
struct ServedGenesis {
    boost::json::value tree;
    void read(Fields& json) { json("genesis", tree); }
};

class RpcServer final : public auditor::Server {
  public:
    RpcServer(const std::string& address, const crypto::AccountKey& reader,
              std::shared_ptr<const std::atomic<bool>> is_cancelled)
        : client_(address), is_cancelled_(std::move(is_cancelled)) {
        client_.read_as(reader);
    }

    [[nodiscard]] std::string name() const override { return client_.url(); }

    Result<chain::Genesis> genesis() override {
        const auto served = TRY(call<ServedGenesis>("holdfast_genesis", {}));
        auto parsed = chain::parse_genesis(boost::json::serialize(served.tree));
        if (parsed) return parsed;
        return fail(auditor::errc::unproven, "its genesis: " + describe(parsed.error()));
    }
    Result<chain::HeadProof> head(Height after, const Hash32& instance) override {
        return fetch<chain::HeadProof>("holdfast_provenHead",
                                       {quantity(after), to_hex0x(instance.view())});
    }
    Result<chain::BlockRun> run(const chain::RunQuery& query) override {
        boost::json::array params{quantity(query.from), quantity(query.upto)};
        if (query.wanted) params.emplace_back(to_hex0x(query.wanted->view()));
        return fetch<chain::BlockRun>("holdfast_provenBlocks", std::move(params));
    }

  private:
    static std::string quantity(Height height) { return U256(height.value).to_hex_quantity(); }

    /// A server needs no trust, so an answer of the wrong form is one that proves nothing.
    template <class T>
    Result<T> call(std::string_view method, boost::json::array params) {
        if (is_cancelled_ && *is_cancelled_) return fail(auditor::errc::stale, "the node stops");
        auto response = client_.call(method, std::move(params));
        if (response) return decode<T>(*response, "its answer", auditor::errc::unproven);
        const CallError& why = response.error();
        if (why.code == errc::rpc_unreachable) return fail(errc::shared_unreachable, why.detail);
        if (why.is(ledger::errc::not_certified)) return fail(auditor::errc::stale, why.detail);
        if (why.is(ledger::errc::history_unknown)) return fail(group::errc::pruned, why.detail);
        if (why.is(RpcFailure::unknown_method))
            return fail(why.code, "its program is too old to prove blocks to an auditor");
        return fail(why.code, why.detail, why.repair);
    }
    template <class Proof>
    Result<Proof> fetch(std::string_view method, boost::json::array params) {
        const auto bytes = TRY(call<Bytes>(method, std::move(params)));
        auto proof = decoded<Proof>(bytes);
        if (proof) return proof;
        return fail(auditor::errc::unproven, "its answer is no proof: " + describe(proof.error()));
    }

    RpcClient client_;
    std::shared_ptr<const std::atomic<bool>> is_cancelled_;
};

}  // namespace

Result<std::unique_ptr<auditor::ProvenLedger>> open_audited_ledger(const Config& config,
                                                                   AuditedLedgerOptions options) {
    const auto hash = fixed_from_hex<Hash32>(config.shared.genesis);
    if (!hash || config.shared.nodes.empty())
        return fail(errc::config_invalid,
                    "an auditor without a seat needs shared.genesis and shared.nodes");
    auditor::ProvenLedger::Setup setup{.genesis = *hash,
                                       .block_zero = {},
                                       .inbox = fixed_from_hex<Address>(config.shared.inbox),
                                       .first_block = config.shared.first_block,
                                       .post_topic = post_topic(),
                                       .key_topic = topic_of(sealing::PostKind::key),
                                       .servers = {},
                                       .records = std::move(options.records),
                                       .now = time_now,
                                       .clock_s = [] { return unix_time_ms() / 1000; },
                                       .warn = std::move(options.warn)};
    if (options.genesis != nullptr) {
        setup.block_zero = options.genesis->hosted.ledger;
        setup.inbox = inbox_of(config, *options.genesis);
    }
    const auto reader = TRY(read_account_key(config.key_source(config.shared.key)));
    for (const std::string& node : config.shared.nodes)
        setup.servers.push_back(std::make_shared<RpcServer>(node, reader, options.is_cancelled));
    return std::make_unique<auditor::ProvenLedger>(std::move(setup));
}

}  // namespace holdfast::app
