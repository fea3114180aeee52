using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Reads, adds and removes manifests and tags.</summary>
internal sealed class ManifestHandler(CopyStore content, PendingBlobs fresh, BlobReplicator copies, RegistryDependencies parts)
{
    /// <summary>The parameter by which a list of referrers has one kind alone.</summary>
    internal const string TypeFilter = "artifactType";

    internal async Task GetAsync(HttpContext http, string repository, string reference, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Pull, repository);
        if ((await parts.Catalog.FindAsync(new() { Repository = repository, Reference = reference },
            http.RequestAborted)).Manifests is not [var manifest])
            throw RegistryFault.NotFound(
                "MANIFEST_UNKNOWN", $"{repository}{(reference.Contains(':') ? '@' : ':')}{reference} is not in the registry");
        WriteHead(http, manifest.Digest, manifest.MediaType, manifest.Size);
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.Body.WriteAsync(await ReadAsync(manifest, http.RequestAborted), http.RequestAborted);
    }

    internal static void WriteHead(HttpContext http, string digest, string mediaType, long size)
    {
        http.Response.Headers[RegistryResponseWriter.DigestHeader] = digest;
        http.Response.Headers.ETag = $"\"{digest}\"";
        http.Response.ContentType = mediaType;
        http.Response.ContentLength = size;
    }

    /// <summary>
    /// Adds a manifest. Completes when the stated number of nodes has everything that it needs on their disks and a majority of the
    /// managers knows its names.
    /// </summary>
    internal async Task PutAsync(HttpContext http, string repository, string reference, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Push, repository);
        var stop = http.RequestAborted;
        var bytes = await BodyAsync(http);
        var digest = Digests.Compute(SHA256.HashData(bytes));
        if (reference.Contains(':') && reference != digest)
        {
            digest = Digests.IsSha512(reference) ? Digests.Sha512 + Convert.ToHexStringLower(SHA512.HashData(bytes)) : digest;
            if (reference != digest)
                throw RegistryFault.Invalid("DIGEST_INVALID", $"the manifest's digest is {digest}, not {reference}");
        }

        string[] tags = [.. (reference.Contains(':') ? http.Request.Query["tag"].OfType<string>() : [reference]).Select(RegistryRoute.Tag)];
        var manifest = ManifestPlan.Read(bytes, digest, http.Request.ContentType);
        await DemandContentAsync(repository, manifest, caller, stop);
        using (var scope = content.Protect())
        {
            var own = new RegistryBlob { Digest = digest, Size = bytes.Length };
            await Task.Run(() => content.Blobs.Put(new MemoryStream(bytes), digest, scope), stop);
            if ((await copies.SpreadAsync([own, .. manifest.Blobs], stop)).Shortage is { } shortage)
                throw RegistryFault.Unavailable(shortage);
            var change = await parts.Catalog.PutAsync(
                caller.Sign(new ManifestPut { Repository = repository, Manifest = manifest, Tags = tags }, http), stop);
            if (change.Refusal is { } refusal)
                throw change.IsDenied ? RegistryFault.Denied(refusal) : RegistryFault.Invalid("MANIFEST_INVALID", refusal);
        }

        parts.Audit.Pushed(
            caller.Name, CallAudit.FindAddress(http), $"{repository}{(tags.Length > 0 ? ":" + string.Join(',', tags) : "")}", digest);
        if (manifest.Subject is { } subject)
            http.Response.Headers["OCI-Subject"] = subject;
        if (reference.Contains(':') && tags.Length > 0)
            http.Response.Headers["OCI-Tag"] = string.Join(", ", tags);
        await http.WriteLocationAsync(StatusCodes.Status201Created, $"/v2/{repository}/manifests/{digest}", digest);
    }

    internal async Task DeleteAsync(HttpContext http, string repository, string reference, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Push, repository);
        // The content stays in the repository for a while, so that a push that is under way can still name it.
        if (reference.Contains(':')
            && (await parts.Catalog.FindAsync(new() { Repository = repository, Reference = reference },
                http.RequestAborted)).Manifests is [var former])
        {
            foreach (var blob in former.Blobs)
                fresh.Add(repository, blob.Digest);
        }

        var change = await parts.Catalog.RemoveAsync(
            caller.Sign(new ManifestRemove { Repository = repository, Reference = reference }, http), http.RequestAborted);
        if (change.NotFound)
            throw RegistryFault.NotFound("MANIFEST_UNKNOWN", change.Refusal!);
        if (change.Refusal is { } refusal)
            throw change.IsDenied ? RegistryFault.Denied(refusal) : new(StatusCodes.Status409Conflict, "DENIED", refusal);
        parts.Audit.Removed(caller.Name, CallAudit.FindAddress(http), $"{repository} {reference}");
        http.Response.StatusCode = StatusCodes.Status202Accepted;
    }

    /// <summary>Lists the manifests that refer to a manifest, such as its signatures. One that does not exist has none.</summary>
    internal async Task ReferrersAsync(HttpContext http, string repository, string digest, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Pull, repository);
        var found = await parts.Catalog.FindAsync(
            new() { Repository = repository, Reference = digest, Referrers = true }, http.RequestAborted);
        var shown = new List<ReferrerDescriptor>();
        foreach (var manifest in found.Manifests)
            shown.Add(ManifestPlan.Describe(manifest, await ReadAsync(manifest, http.RequestAborted)));
        await ShowReferrersAsync(http, shown);
    }

    /// <summary>Responds with a list of manifests, of which the caller may want one kind alone.</summary>
    internal static async Task ShowReferrersAsync(HttpContext http, List<ReferrerDescriptor> shown)
    {
        if (http.Request.Query[TypeFilter] is [{ Length: > 0 } type])
        {
            shown.RemoveAll(m => m.ArtifactType != type);
            http.Response.Headers[RegistryResponseWriter.FilterHeader] = TypeFilter;
        }

        await http.JsonAsync(
            new ReferrersReply { Manifests = shown }, RegistryServerJson.ReferrersReplyWith(JsonOptions.MinimalEscaping), MediaTypes.Index);
    }

    /// <summary>Reads a manifest, and keeps a copy here for the next call.</summary>
    private async Task<byte[]> ReadAsync(RegistryManifest manifest, CancellationToken stop)
    {
        await copies.FetchAsync(new() { Digest = manifest.Digest, Size = manifest.Size }, null, stop);
        return await File.ReadAllBytesAsync(content.Blobs.PathOf(manifest.Digest), stop);
    }

    /// <exception cref="RegistryFault">The repository lacks some of what the manifest names. All of that is listed.</exception>
    private async Task DemandContentAsync(string repository, RegistryManifest manifest, RegistryCaller caller, CancellationToken stop)
    {
        var open = manifest.Blobs.Where(b => content.Find(b.Digest) is null || !(caller.Token is null || fresh.Has(repository, b.Digest)))
            .ToList();
        var known = open.Count == 0
            ? []
            : (await parts.Catalog.BlobsAsync(new() { Repository = repository, Digests = [.. open.Select(b => b.Digest)] }, stop)).Blobs;
        var missing = open.Select(b => b.Digest).Except(known.Select(b => b.Digest), StringComparer.Ordinal).ToList();
        if (missing.Count > 0)
            throw RegistryFault.Invalid("MANIFEST_BLOB_UNKNOWN",
                $"repository {repository} lacks content that the manifest names, push it first: {string.Join(", ", missing.Take(20))}");
        var wrong = manifest.Blobs.Where(b => content.Find(b.Digest) is { } size && size != b.Size).Select(b => b.Digest).ToList();
        if (wrong.Count > 0)
            throw RegistryFault.Invalid("MANIFEST_INVALID", $"the manifest states a wrong size for {string.Join(", ", wrong.Take(20))}");
        foreach (var blob in known)
            await copies.FetchAsync(blob, null, stop);
    }

    private static async Task<byte[]> BodyAsync(HttpContext http)
    {
        using var body = new MemoryStream();
        var buffer = new byte[64 * 1024];
        while (await http.Request.Body.ReadAsync(buffer, http.RequestAborted) is > 0 and var read)
        {
            if (body.Length + read > ManifestPlan.MaxManifestBytes)
                throw new RegistryFault(StatusCodes.Status413PayloadTooLarge, "SIZE_INVALID",
                    $"the manifest is longer than {ManifestPlan.MaxManifestBytes >> 20} MiB, the most that the registry takes");
            body.Write(buffer, 0, read);
        }

        return body.ToArray();
    }
}
