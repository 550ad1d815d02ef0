// The newest block shows which rules are in force.
#include "imported/explore/fork_config.h"

#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "ledger/simulate/ethereum_rules.h"

namespace holdfast::imported {
namespace {

using api::JsonOut;
using chain::Revision;

void write_fork(JsonOut& out, const ethereum::Forks& forks, const ledger::LedgerView& reader,
                const chain::Header& at) {
    const ethereum::Fork fork = forks.at(at);
    const uint64_t genesis_time = reader.header(Height{}).value_or(chain::Header{}).timestamp;
    out.object().key("activationTime").number(fork.revision > Revision::paris ? fork.since : 0);
    if (fork.revision >= Revision::cancun) {
        out.key("blobSchedule").object().key("target").number(fork.blobs.target);
        out.key("max").number(fork.blobs.max);
        out.key("baseFeeUpdateFraction").number(fork.blobs.fee_fraction).end_object();
    }
    out.key("chainId").quantity(forks.chain_id);
    out.key("forkId").data(forks.id(reader.genesis(), genesis_time, at));
    out.key("precompiles").object();
    api::write_precompiles(out, fork.revision);
    out.end_object().key("systemContracts").object();
    for (const ledger::SystemContract& contract : ledger::system_contracts())
        if (fork.revision >= contract.since) out.key(contract.name).data(contract.address);
    if (fork.revision >= Revision::prague)
        out.key("DEPOSIT_CONTRACT_ADDRESS").data(forks.deposit_contract);
    out.end_object().end_object();
}

}  // namespace

api::RpcResult get_config(api::Service& /*service*/, const api::Call& /*call*/,
                          const ledger::LedgerView& reader) {
    const ethereum::Forks forks = ledger::forks_in(reader.view()).value_or(ethereum::Forks{});
    const chain::Header head = reader.header(reader.head()).value_or(chain::Header{});
    std::vector<uint64_t> to_come;
    for (const ethereum::Fork& fork : forks.by_time)
        if (fork.since > head.timestamp) to_come.push_back(fork.since);
    JsonOut out;
    write_fork(out.object().key("current"), forks, reader, head);
    const auto write_later = [&](std::string_view name, uint64_t since) {
        chain::Header then = head;
        then.timestamp = since;
        write_fork(out.key(name), forks, reader, then);
    };
    if (to_come.empty()) return out.key("next").null().key("last").null().end_object().take();
    write_later("next", to_come.front());
    write_later("last", to_come.back());
    return out.end_object().take();
}

}  // namespace holdfast::imported
