// Points in and out, sums, pairings, and proofs about polynomials.
#include "pairing/bls12_381.h"

#include "pairing/bls12_381_curve.h"

namespace holdfast::pairing::bls12_381 {
namespace {

const Affine<F> first_generator{
    F(Limbs<6>{0xfb3af00adb22c6bb, 0x6c55e83ff97a1aef, 0xa14e3a3f171bac58, 0xc3688c4f9774b905,
               0x2695638c4fa9ac0f, 0x17f1d3a73197d794}),
    F(Limbs<6>{0xcaa232946c5e7e1, 0xd03cc744a2888ae4, 0xdb18cb2c04b3ed, 0xfcf5e095d5d00af6,
               0xa09e30ed741d8ae4, 0x8b3f481e3aaa0f1})};
const Affine<F2> second_generator{
    {F(Limbs<6>{0xd48056c8c121bdb8, 0xbac0326a805bbef, 0xb4510b647ae3d177, 0xc6e47ad4fa403b02,
                0x260805272dc51051, 0x24aa2b2f08f0a91}),
     F(Limbs<6>{0xe5ac7d055d042b7e, 0x334cf11213945d57, 0xb5da61bbdc7f5049, 0x596bd0d09920b61a,
                0x7dacd3a088274f65, 0x13e02b6052719f60})},
    {F(Limbs<6>{0xe193548608b82801, 0x923ac9cc3baca289, 0x6d429a695160d12c, 0xadfd9baa8cbdd3a7,
                0x8cc9cdc6da2e351a, 0xce5d527727d6e11}),
     F(Limbs<6>{0xaaa9075ff05f79be, 0x3f370d275cec1da1, 0x267492ab572e99ab, 0xcb3e287e85a763af,
                0x32acd2b02bc28b99, 0x606c4a02ea734cc})}};
/// The generator times the ceremony's secret, which is unknown.
const Affine<F2> second_of_setup{
    {F(Limbs<6>{0xc98edada20c1def2, 0x87041de621000ed, 0xa36851477ba4c60b, 0x3926c911cceceac9,
                0x734429b7b38608e2, 0x185cbfee53492714}),
     F(Limbs<6>{0xafaaab24f3499f72, 0x2914e5870cb452d2, 0x1009a2ce615ac53d, 0x26187075cbfbefa8,
                0x843bc287230af389, 0x15bfd7dd8cdeb128})},
    {F(Limbs<6>{0xee689bfbbb832a99, 0x4ce26d105941f383, 0xe82451a496a9c979, 0x131569490e28de18,
                0xd7d5ee8599d1fca2, 0x14353bdb96b626d}),
     F(Limbs<6>{0x23048ef30d0a154f, 0x9495346f3d7ac9cd, 0xda5ed1ba9bfa0789, 0xef79de09fc63671f,
                0x3432fcae0181b4b, 0x1666c54b0a325295})}};

F constant_of(const F& /*kind*/) {
    return F(4);
}
F2 constant_of(const F2& /*kind*/) {
    return {F(4), F(4)};
}

template <class Number>
std::optional<Affine<Number>> read_point(ByteView bytes) {
    const size_t half = bytes_of<Number>;
    const auto x = read_number(bytes.first(half), Number{});
    const auto y = read_number(bytes.subspan(half, half), Number{});
    if (!x || !y) return std::nullopt;
    const Affine<Number> point{*x, *y};
    if (!point.is_on_curve(constant_of(Number{}))) return std::nullopt;
    return point;
}

Point<F> turned(Point<F> point) {
    static const F root(Curve::cube_root);
    point.x = point.x * root;
    return point;
}

// In the group, and only there, a map that is cheap to compute equals a product with a power of x,
// which has fewer bits than the order. [EIP-2537]
bool is_in_group(const Affine<F>& affine) {
    const Point<F> point(affine);
    return (turned(point) + times_x(times_x(point))).is_infinity();
}
bool is_in_group(const Affine<F2>& affine) {
    const Point<F2> point(affine);
    return (raised(point) + -times_x(point)).is_infinity();
}

template <class Number>
std::optional<Bytes> add(ByteView input) {
    const size_t size = 2 * bytes_of<Number>;
    if (input.size() != 2 * size) return std::nullopt;
    const auto a = read_point<Number>(input.first(size)), b = read_point<Number>(input.last(size));
    if (!a || !b) return std::nullopt;
    return write_point(Point<Number>(*a) + Point<Number>(*b));
}

bool is_scalar(const Scalar& scalar) {
    return std::lexicographical_compare(scalar.rbegin(), scalar.rend(), Curve::order.rbegin(),
                                        Curve::order.rend());
}

/// Four digits in base -x, lowest first.
Scalar digits_of(Scalar number) {
    while (!is_scalar(number)) {
        bool borrow = false;
        for (size_t i = 0; i < number.size(); ++i) {
            const Wide part = Wide{number[i]} - Curve::order[i] - (borrow ? 1 : 0);
            number[i] = static_cast<uint64_t>(part);
            borrow = part >> 64 != 0;
        }
    }
    Scalar digits{};
    for (uint64_t& digit : digits) {
        Wide rest = 0;
        for (size_t i = number.size(); i-- > 0;) {
            const Wide part = rest << 64 | number[i];
            number[i] = static_cast<uint64_t>(part / Curve::x_negated);
            rest = part % Curve::x_negated;
        }
        digit = static_cast<uint64_t>(rest);
    }
    return digits;
}

/// Products of points of a group, to be added up. The maps that check the group also replace
/// products with powers of x, so that a long factor becomes several short ones.
template <class Number>
struct Products {
    std::vector<Point<Number>> points;
    std::vector<Scalar> factors;

    void add(const Point<F>& point, const Scalar& factor) {
        const Scalar digits = digits_of(factor);
        for (size_t i = 0; i < digits.size(); i += 2) {
            const Wide pair = Wide{digits[i + 1]} * Curve::x_negated + digits[i];
            factors.push_back({static_cast<uint64_t>(pair), static_cast<uint64_t>(pair >> 64)});
        }
        points.push_back(point);
        points.push_back(-turned(point));
    }
    void add(Point<F2> point, const Scalar& factor) {
        for (const uint64_t digit : digits_of(factor)) {
            factors.push_back({digit});
            points.push_back(point);
            point = -raised(point);
        }
    }
    [[nodiscard]] Point<Number> sum() const {
        constexpr size_t bits = std::is_same_v<Number, F> ? 128 : 64;
        return sum_of_products<Number>(points, factors, bits);
    }
};

template <class Number>
std::optional<Bytes> sum(ByteView input) {
    const size_t point_size = 2 * bytes_of<Number>, size = point_size + 32;
    if (input.empty() || input.size() % size != 0) return std::nullopt;
    Products<Number> products;
    for (; !input.empty(); input = input.subspan(size)) {
        const auto point = read_point<Number>(input.first(point_size));
        if (!point || !is_in_group(*point)) return std::nullopt;
        products.add(Point<Number>(*point), read_limbs<4>(input.subspan(point_size, 32)));
    }
    return write_point(products.sum());
}

/// 48 bytes: x, and in its first bits the flags for this form, infinity and the larger y.
std::optional<Affine<F>> read_compressed(ByteView bytes) {
    if (bytes.size() != 48 || (bytes[0] & 0x80) == 0) return std::nullopt;
    Bytes plain = to_bytes(bytes);
    plain[0] &= 0x1f;
    const bool is_infinity = (bytes[0] & 0x40) != 0, is_larger = (bytes[0] & 0x20) != 0;
    if (is_infinity) {
        const bool is_clean = !is_larger && std::ranges::count(plain, 0) == 48;
        return is_clean ? std::optional<Affine<F>>(Affine<F>{}) : std::nullopt;
    }
    const auto x = F::from(plain);
    if (!x) return std::nullopt;
    const auto y = square_root(*x * *x * *x + F(4));
    if (!y) return std::nullopt;
    const auto high_first = [](const F& number) {
        const auto limbs = number.plain();
        return Limbs<6>{limbs[5], limbs[4], limbs[3], limbs[2], limbs[1], limbs[0]};
    };
    const bool y_is_larger = high_first(*y) > high_first(-*y);
    const Affine<F> point{*x, y_is_larger == is_larger ? *y : -*y};
    return is_in_group(point) ? std::optional(point) : std::nullopt;
}

}  // namespace

Point<F2> raised(const Point<F2>& point) {
    static const F2 step = power(Curve::times_xi(F2(1)), Curve::sixth_of_modulus).inverted();
    static const F2 square = step * step, cube = square * step;
    Point<F2> result;
    result.x = point.x.conjugate() * square;
    result.y = point.y.conjugate() * cube;
    result.z = point.z.conjugate();
    return result;
}

std::optional<F> read_number(ByteView bytes, const F& /*kind*/) {
    const bool is_padded = std::ranges::all_of(bytes.first(16), [](uint8_t b) { return b == 0; });
    return is_padded ? F::from(bytes.subspan(16, 48)) : std::nullopt;
}

std::optional<F2> read_number(ByteView bytes, const F2& /*kind*/) {
    const auto a = read_number(bytes.first(number_bytes), F{});
    const auto b = read_number(bytes.subspan(number_bytes), F{});
    return a && b ? std::optional(F2(*a, *b)) : std::nullopt;
}

void write_number(Bytes& out, const F& number) {
    out.resize(out.size() + 16);
    number.append_to(out);
}

void write_number(Bytes& out, const F2& number) {
    write_number(out, number.a);
    write_number(out, number.b);
}

std::optional<Bytes> add_first(ByteView input) {
    return add<F>(input);
}
std::optional<Bytes> add_second(ByteView input) {
    return add<F2>(input);
}
std::optional<Bytes> sum_first(ByteView input) {
    return sum<F>(input);
}
std::optional<Bytes> sum_second(ByteView input) {
    return sum<F2>(input);
}

std::optional<Bytes> check_pairing(ByteView input) {
    if (input.empty() || input.size() % pair_bytes != 0) return std::nullopt;
    std::vector<Pair<Curve>> pairs;
    for (; !input.empty(); input = input.subspan(pair_bytes)) {
        const auto p = read_point<F>(input.first(128));
        const auto q = read_point<F2>(input.subspan(128, 256));
        if (!p || !q || !is_in_group(*p) || !is_in_group(*q)) return std::nullopt;
        // The pairing of infinity is one.
        if (!p->is_infinity() && !q->is_infinity()) pairs.push_back({*p, *q});
    }
    Bytes word(32);
    word.back() = is_product_one(pairs) ? 1 : 0;
    return word;
}

// e(commitment - y G + z proof, -H) e(proof, secret H) = 1
bool is_evaluation(ByteView commitment, ByteView z, ByteView y, ByteView proof) {
    const auto about = read_compressed(commitment), shown = read_compressed(proof);
    const Scalar at = read_limbs<4>(z), value = read_limbs<4>(y);
    if (!about || !shown || !is_scalar(at) || !is_scalar(value)) return false;
    Products<F> products;
    products.add(Point<F>(-first_generator), value);
    products.add(Point<F>(*shown), at);
    std::vector<Pair<Curve>> pairs{
        {(Point<F>(*about) + products.sum()).affine(), -second_generator},
        {*shown, second_of_setup}};
    std::erase_if(pairs, [](const auto& it) { return it.p.is_infinity(); });
    return is_product_one(pairs);
}

}  // namespace holdfast::pairing::bls12_381
