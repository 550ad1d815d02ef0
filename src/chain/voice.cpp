// Checks whether a quorum signed, the cheap conditions first.
#include "chain/voice.h"

namespace holdfast::chain {

Bytes encode_voices(std::span<const Voice> voices) {
    Writer out(voices.size() * voice_bytes);
    for (const Voice& voice : voices) out(voice);
    return out.take();
}

std::vector<Voice> decode_voices(ByteView bytes) {
    std::vector<Voice> voices;
    Reader in(bytes);
    while (in.left() >= voice_bytes) in(voices.emplace_back());
    return voices;
}

bool verify(ByteView message, const Voice& voice, const MemberSet& members) {
    const Member* member = members.find(voice.signer);
    return member != nullptr && crypto::verify(member->voting_key, message, voice.signature);
}

Status check_voices(ByteView message, std::span<const Voice> voices, const MemberSet& members,
                    QuorumRule rule, NodeId but) {
    uint64_t weight = 0;
    NodeId previous;
    for (const Voice& voice : voices) {
        const Member* member = members.find(voice.signer);
        if (member == nullptr || voice.signer <= previous || voice.signer == but)
            return fail(errc::no_quorum, "the voices are not of distinct members");
        previous = voice.signer;
        weight += member->weight;
    }
    if (!is_quorum(weight, members.total_weight(), rule))
        return fail(errc::no_quorum, "too few say so");
    for (const Voice& voice : voices)
        if (!verify(message, voice, members))
            return fail(errc::no_quorum, "a voice is not signed by its member");
    return {};
}

}  // namespace holdfast::chain
