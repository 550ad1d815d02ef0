// Adds the network `holdfast` to the configuration of Hardhat 3, and checks the plugin's settings.
// It is a simulated network, so that Ignition and other plugins keep nothing of it after a run.
// @ts-check

const simulated = "edr-simulated";

/** @param {unknown} value */
const is_list_of_texts = (value) =>
    Array.isArray(value) && value.every((item) => typeof item === "string");

/** @type {Map<string, { expected: string, accepts: (value: unknown) => boolean }>} */
const settings = new Map([
    ["program", { expected: "a path", accepts: (value) => typeof value === "string" }],
    ["options", { expected: "an array of strings", accepts: is_list_of_texts }],
    ["networks", { expected: "an array of strings", accepts: is_list_of_texts }],
    ["solidityLines", { expected: "a boolean", accepts: (value) => typeof value === "boolean" }],
]);

/**
 * @param {string} name
 * @param {unknown} value
 * @param {import("hardhat/types/config").HardhatUserConfig} config
 */
function problem_with(name, value, { networks }) {
    const setting = settings.get(name);
    if (setting === undefined) return `Expected only ${[...settings.keys()].join(", ")}`;
    if (value === undefined) return undefined;
    if (!setting.accepts(value)) return `Expected ${setting.expected}`;
    if (name !== "networks") return undefined;
    const names = /** @type {string[]} */ (value);
    const wrong = names.find((network) => networks?.[network]?.type !== simulated);
    if (wrong === undefined) return undefined;
    return `Expected networks of the type "${simulated}", but "${wrong}" is not one`;
}

/** @returns {Promise<Partial<import("hardhat/types/hooks").ConfigHooks>>} */
export default async () => ({
    async extendUserConfig(config, next) {
        const extended = await next(config);
        const { default: usual, holdfast: own } = extended.networks ?? {};
        if (own?.type !== undefined && own.type !== simulated) return extended;
        /** @type {import("hardhat/types/config").EdrNetworkUserConfig} */
        const holdfast = { ...(usual?.type === simulated && usual), ...own, type: simulated };
        return { ...extended, networks: { ...extended.networks, holdfast } };
    },

    async validateUserConfig(config) {
        const { holdfast = {} } = config;
        if (typeof holdfast !== "object" || holdfast === null)
            return [{ path: ["holdfast"], message: "Expected an object" }];
        return Object.entries(holdfast).flatMap(([name, value]) => {
            const message = problem_with(name, value, config);
            return message === undefined ? [] : [{ path: ["holdfast", name], message }];
        });
    },
});
