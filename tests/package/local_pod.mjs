// The containers of a pod as local processes. Folders stand for its volumes, and ports on loopback
// for its own ports.
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";

/** `get(kind, name)` asks the API server. The pod's API gets `port`, and its peers the next one. */
export async function local_pod(spec, { folder, port, get }) {
    const root = mkdtempSync(path.join(folder, "pod-"));
    const place = (name) => {
        const claim = spec.volumes.find((one) => one.name === name).persistentVolumeClaim;
        return claim ? path.join(folder, "claims", claim.claimName) : path.join(root, name);
    };
    const localise = (text) =>
        spec.containers[0].volumeMounts
            .reduce(
                (so_far, { name, mountPath }) => so_far.replaceAll(mountPath, place(name)),
                text,
            )
            .replace("0.0.0.0:8545", `127.0.0.1:${port}`)
            .replace("0.0.0.0:8546", `127.0.0.1:${port + 1}`)
            .replace("[listen]", `[listen]\noperator = "127.0.0.1:${port + 2}"`);
    const secret = async (name) =>
        Object.entries((await get("secret", name)).data).map(([key, value]) => [
            key,
            Buffer.from(value, "base64").toString(),
        ]);
    for (const { name, configMap, projected } of spec.volumes) {
        mkdirSync(place(name), { recursive: true });
        const files = configMap ? Object.entries((await get("cm", configMap.name)).data) : [];
        for (const source of projected?.sources ?? [])
            if (!source.secret.optional) files.push(...(await secret(source.secret.name)));
        for (const [file, text] of files)
            writeFileSync(path.join(place(name), file), localise(text), { mode: 0o440 });
    }
    const process_of = async ({ command = ["holdfast"], args = [], envFrom = [] }) => {
        const variables = await Promise.all(envFrom.map(({ secretRef }) => secret(secretRef.name)));
        return {
            words: [...command, ...args].map(localise),
            env: Object.fromEntries(variables.flat()),
        };
    };
    return Promise.all([...(spec.initContainers ?? []), ...spec.containers].map(process_of));
}
