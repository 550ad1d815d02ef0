// The last 20 bytes of a hash, like every address.
#include "chain/transactions/contract_address.h"

#include "chain/rlp.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

Address named_by(ByteView preimage) {
    return *Address::from(crypto::keccak256(preimage).view().last(Address::size_bytes));
}

}  // namespace

Address contract_address(const Address& creator, uint64_t nonce) {
    rlp::Encoder out;
    out.begin_list();
    out.fixed(creator);
    out.number(nonce);
    out.end_list();
    return named_by(out.take());
}

Address contract_address(const Address& creator, const Hash32& salt, ByteView init_code) {
    Bytes preimage{0xff};
    append(preimage, creator.view());
    append(preimage, salt.view());
    append(preimage, crypto::keccak256(init_code).view());
    return named_by(preimage);
}

}  // namespace holdfast::chain
