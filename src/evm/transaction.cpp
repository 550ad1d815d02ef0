// [YP §6]
#include "evm/transaction.h"

#include <limits>

#include "chain/account.h"

namespace holdfast::evm {
namespace {

constexpr uint64_t existing_authority_refund = 12'500;  // [EIP-7702]

/// Points accounts at code, as their owners signed. Invalid authorizations are skipped. [EIP-7702]
void set_delegates(Execution& execution, const chain::Transaction& transaction) {
    Host& host = execution.host();
    for (const chain::Authorization& it : transaction.authorizations) {
        const bool is_ours = it.chain_id.is_zero() || it.chain_id == host.block().chain_id;
        if (!is_ours || it.nonce == std::numeric_limits<uint64_t>::max()) continue;
        const auto authority = chain::authority_of(it);
        if (!authority) continue;
        host.access(*authority);
        const CodePointer code = execution.codes().of(host, *authority);
        const chain::Account account = host.account(*authority);
        const uint64_t nonce = account.nonce == 0 ? execution.context().first_nonce : account.nonce;
        if ((code->size() != 0 && !chain::delegate_of(code->bytes())) || nonce != it.nonce)
            continue;
        if (!account.is_empty()) host.set_refund(host.refund() + existing_authority_refund);
        host.set_code(*authority,
                      it.code_address.is_zero() ? Bytes{} : chain::delegation_to(it.code_address));
        host.set_nonce(*authority, it.nonce + 1);
    }
}

void warm_up(Execution& execution, const Address& sender, const chain::Transaction& transaction,
             Beneficiary beneficiary) {
    const Revision revision = execution.revision();
    if (revision < Revision::berlin) return;
    Host& host = execution.host();
    host.access(sender);
    if (transaction.to) {
        host.access(*transaction.to);
        const auto delegate =
            chain::delegate_of(execution.codes().of(host, *transaction.to)->bytes());
        if (delegate && revision >= Revision::prague) host.access(*delegate);
    }
    if (revision >= Revision::shanghai && beneficiary == Beneficiary::warm)
        host.access(host.block().beneficiary);
    for (const chain::AccessListEntry& entry : transaction.access_list) {
        host.access(entry.address);
        for (const Hash32& key : entry.storage_keys) host.access(entry.address, key);
    }
}

}  // namespace

TxResult run_transaction(Execution& execution, const Address& sender,
                         const chain::Transaction& transaction, const PayFees& pay_fees,
                         Beneficiary beneficiary, const CallWrapper& wrapper) {
    Host& host = execution.host();
    const Revision revision = execution.revision();
    // For a new contract, its creation raises the nonce.
    if (transaction.to) host.set_nonce(sender, transaction.nonce + 1);
    set_delegates(execution, transaction);
    warm_up(execution, sender, transaction, beneficiary);
    const Address to = transaction.to.value_or(Address{});
    const uint64_t intrinsic = chain::intrinsic_gas(transaction, revision) + wrapper.gas;
    const Message message{.kind = transaction.to ? CallKind::call : CallKind::create,
                          .gas = static_cast<int64_t>(transaction.gas_limit - intrinsic),
                          .caller = sender,
                          .recipient = to,
                          .code_address = to,
                          .value = transaction.value,
                          .input = transaction.data,
                          .salt = {}};
    Result result = wrapper.run ? wrapper.run(message) : execution.run(message);

    const uint64_t most = transaction.gas_limit - static_cast<uint64_t>(result.gas_left);
    uint64_t used = most;
    used -= std::min(host.refund(), used / (revision >= Revision::london ? 5 : 2));
    used = std::max(used, chain::floor_gas(transaction, revision));
    if (pay_fees) pay_fees(used);
    const U256 burnt = execution.remove_destroyed();
    return {.success = result.success(),
            .exit = result.exit,
            .gas_used = used,
            .gas_most = most,
            .output = std::move(result.output),
            .burnt = burnt};
}

}  // namespace holdfast::evm
