// Values as JSON-RPC has them, and tests of their form.

export type Hex = `0x${string}`;

export interface Log {
    address: Hex;
    topics: [] | [Hex, ...Hex[]];
    data: Hex;
    blockNumber: Hex;
    blockHash: Hex;
    transactionHash: Hex;
    transactionIndex: Hex;
    logIndex: Hex;
    removed: boolean;
}

export interface Receipt {
    transactionHash: Hex;
    transactionIndex: Hex;
    blockNumber: Hex;
    blockHash: Hex;
    status: Hex;
    from: Hex;
    to: Hex | null;
    contractAddress: Hex | null;
    gasUsed: Hex;
    effectiveGasPrice: Hex;
    logs: Log[];
    /** Only if the ledger has executed the transaction under a name. */
    name?: Hex;
}

export interface Abortable {
    /** Ends the wait, which then throws the signal's `reason`. */
    signal?: AbortSignal | undefined;
}

export const isBytes = (value: unknown, size?: number): value is Hex =>
    typeof value === "string" &&
    (size === undefined ? value.length % 2 === 0 : value.length === 2 + 2 * size) &&
    /^0x[0-9a-fA-F]*$/.test(value);

export const isQuantity = (value: unknown): value is Hex =>
    typeof value === "string" && /^0x[0-9a-f]+$/.test(value) && isCount(Number(value));

export const isCount = (value: unknown): value is number =>
    typeof value === "number" && Number.isSafeInteger(value) && value >= 0;

export const isObject = (value: unknown): value is Record<string, unknown> =>
    typeof value === "object" && value !== null && !Array.isArray(value);

export const isReceiptOf = (hash: Hex, value: unknown): value is Receipt =>
    isObject(value) &&
    value.transactionHash === hash &&
    (value.status === "0x0" || value.status === "0x1") &&
    Array.isArray(value.logs);

export const lowerCase = (hex: string): Hex => hex.toLowerCase() as Hex;

export const quantity = (number: number | bigint): Hex => `0x${number.toString(16)}`;
