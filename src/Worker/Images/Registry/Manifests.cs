using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>A manifest or index from a registry, whose digest has been checked.</summary>
internal sealed record RemoteManifest(Descriptor Descriptor, byte[] Bytes)
{
    internal bool IsIndex => Descriptor.IsIndex;

    internal OciIndex Index(string subject) => RegistryResponseReader.Parse(Bytes, $"the index of {subject}", OciContentJson.OciIndex);
}

/// <summary>Gets manifests from one repository.</summary>
internal sealed class Manifests(RegistrySession session, ImageReference name)
{
    private static readonly string[] accepted = [MediaTypes.Index, MediaTypes.DockerList, MediaTypes.Manifest, MediaTypes.DockerManifest];

    /// <summary>Manifests that are not requested again.</summary>
    internal IReadOnlyList<RemoteManifest> Fetched { get; init; } = [];

    private bool IsMembers => session.Endpoint.Member is not null;

    private string Subject => $"manifest for {name.Familiar}";

    /// <summary>Gets what the name leads to: a manifest, or an index with the manifests of several platforms.</summary>
    internal Task<RemoteManifest> HeadAsync(CancellationToken stop) => GetAsync(name.Digest ?? name.Tag!, name.Digest, stop);

    /// <summary>
    /// Asks for the digest that the name leads to, without the manifest. Docker Hub does not count such a question as a pull. Null: the
    /// registry did not say.
    /// </summary>
    internal async Task<string?> DigestAsync(CancellationToken stop)
    {
        using var response = await session.SendOnceAsync(
            HttpMethod.Head, $"v2/{name.Path}/manifests/{name.Digest ?? name.Tag}", Accept, stop);
        return response.IsSuccessStatusCode ? DigestIn(response) : null;
    }

    /// <summary>As <see cref="DigestAsync"/>, but repeats the question while the registry is busy, and a refusal is an error.</summary>
    internal async Task<string?> DemandDigestAsync(CancellationToken stop)
    {
        using var response = await session.SendAsync(HttpMethod.Head, $"v2/{name.Path}/manifests/{name.Digest ?? name.Tag}", Accept, stop);
        if (response.StatusCode is HttpStatusCode.MethodNotAllowed or HttpStatusCode.NotImplemented)
            return null;
        await session.CheckAsync(response, Subject, stop);
        return DigestIn(response);
    }

    private static string? DigestIn(HttpResponseMessage response) =>
        response.Headers.TryGetValues("Docker-Content-Digest", out var digests)
            && digests.First() is var digest && Digests.IsValid(digest)
            ? digest
            : null;

    /// <summary>Returns the manifest for a platform, which <paramref name="head"/> is or contains.</summary>
    internal async Task<RemoteManifest> ForAsync(OciPlatform wanted, RemoteManifest head, CancellationToken stop)
    {
        if (!head.IsIndex)
            return head;
        var index = head.Index(name.Familiar);
        if (PlatformPlan.Find(index, wanted) is { } chosen)
            return await GetAsync(chosen, stop);
        foreach (var unnamed in PlatformPlan.WithoutPlatform(index))
        {
            var manifest = await GetAsync(unnamed, stop);
            var platform = await PlatformAsync(manifest, stop);
            if (PlatformPlan.Rank(wanted, platform) >= 0)
                return manifest;
            index = index with { Manifests = index.Manifests.Add(unnamed with { Platform = platform }) }; // for the message
        }

        throw PlatformPlan.Missing(index, wanted, name.Familiar);
    }

    /// <summary>Reads the platform of a manifest in its image's config.</summary>
    internal Task<OciPlatform> PlatformAsync(RemoteManifest manifest, CancellationToken stop) =>
        ConfigAsync(manifest, OciContentJson.OciPlatform, stop);

    internal async Task<T> ConfigAsync<T>(RemoteManifest manifest, JsonType<T> type, CancellationToken stop) where T : class
    {
        var what = $"the config of {name.Familiar}";
        var config = RegistryResponseReader.Parse(manifest.Bytes, $"the manifest of {name.Familiar}",
            OciContentJson.OciManifest).Config.Digest;
        using var response = await session.SendAsync(HttpMethod.Get, $"v2/{name.Path}/blobs/{config}", null, stop);
        await session.CheckAsync(response, what, stop);
        return RegistryResponseReader.Parse(await session.BytesAsync(response, what, stop), what, type);
    }

    /// <summary>Uploads a manifest, whose content the registry must have.</summary>
    internal async Task PutAsync(string reference, string kind, byte[] bytes, CancellationToken stop)
    {
        using var response = await session.SendAsync(
            HttpMethod.Put,
            $"v2/{name.Path}/manifests/{reference}",
            r =>
            {
                r.Content = new ByteArrayContent(bytes);
                r.Content.Headers.ContentType = new MediaTypeHeaderValue(kind);
            },
            stop);
        await session.CheckAsync(response, $"manifest {reference} of {name.FamiliarRepository}", stop);
    }

    /// <summary>Gets a manifest by its digest.</summary>
    internal Task<RemoteManifest> GetAsync(Descriptor listed, CancellationToken stop) => GetAsync(listed.Digest, listed.Digest, stop);

    private async Task<RemoteManifest> GetAsync(string reference, string? digest, CancellationToken stop)
    {
        if (Fetched.FirstOrDefault(known => known.Descriptor.Digest == digest) is { } fetched)
            return fetched;
        using var response = await session.SendAsync(
            HttpMethod.Get, $"v2/{name.Path}/manifests/{reference}{(IsMembers ? $"?ns={name.Domain}" : "")}", Accept, stop);
        await session.CheckAsync(response, Subject, stop);
        var bytes = await session.BytesAsync(response, Subject, stop);
        var actual = Digests.Compute(SHA256.HashData(bytes));
        if (digest is not null && actual != digest && !IsMembers)
            throw ImageException.Bad($"manifest verification failed for digest {digest}: "
                + $"{Subject} does not match its digest: expected {digest}, but {session.Endpoint.Name} sent {actual}");
        var kind = response.Content.Headers.ContentType?.MediaType;
        if (!accepted.Contains(kind))
            kind = RegistryResponseReader.Parse(bytes, Subject, OciContentJson.OciManifest).MediaType ?? kind;
        return accepted.Contains(kind)
            ? VerifyFromWorker(new(new() { MediaType = kind!, Digest = actual, Size = bytes.Length }, bytes), digest)
            : throw ImageException.Bad($"{Subject} has an unsupported media type: {kind ?? "none"}");
    }

    /// <summary>
    /// A worker may have the image with another manifest, whose layers are compressed differently. The ID proves it as well: it is the
    /// digest of the config, which has those of the unpacked layers.
    /// </summary>
    private RemoteManifest VerifyFromWorker(RemoteManifest manifest, string? digest)
    {
        if (session.Endpoint.Peer is not ({ IsManager: false }, var expected) || manifest.Descriptor.Digest == digest)
            return manifest;
        var id = manifest.IsIndex
            ? manifest.Descriptor.Digest
            : RegistryResponseReader.Parse(manifest.Bytes, Subject, OciContentJson.OciManifest).Config.Digest;
        return expected is not null && id == expected
            ? manifest
            : throw ImageException.Bad($"the image that {session.Endpoint.Name} has as {name.Familiar} cannot be verified by a digest");
    }

    private static void Accept(HttpRequestMessage request)
    {
        foreach (var kind in accepted)
            request.Headers.Accept.ParseAdd(kind);
    }
}
