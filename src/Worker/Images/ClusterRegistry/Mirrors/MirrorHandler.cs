using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.ClusterRegistry.Mirrors;

/// <summary>
/// Handles requests for images of mirrored registries. One node fetches a repository, however many ask, and the others forward the requests
/// to it.
/// </summary>
internal sealed class MirrorHandler(
    ManifestHandler manifests, BlobHandler blobs, UpstreamTagCache tagCache, MirrorFetcher fetches, RegistryDependencies parts)
{
    /// <summary>The path of these calls between nodes.</summary>
    internal const string Path = "/registry/mirror";

    /// <summary>The response headers that are forwarded.</summary>
    private static readonly string[] forwardedHeaders = [RegistryResponseWriter.DigestHeader, "Accept-Ranges", "Retry-After", "ETag",
        RegistryResponseWriter.FilterHeader];

    private IReadOnlyList<RegistryMirror> Mirrors => parts.Table()?.Spec?.Mirrors ?? [];

    /// <summary>The mirrored repository that a call to read an image is about; null: it is about the cluster's own.</summary>
    /// <param name="registry">The registry that the caller would ask without the mirror; null: it did not say.</param>
    internal async Task<MirroredRepository?> FindAsync(string repository, string? registry, RegistryCaller caller, CancellationToken stop)
    {
        if (MirrorPlan.Find(repository, registry, Mirrors) is { } named)
            return named;
        return MirrorPlan.OfHub(repository, Mirrors) is { } hub
            && (caller.IsGuest || !(await parts.Catalog.NamesAsync(new() { Repository = repository, Limit = 1 }, stop)).Found)
                ? hub
                : null;
    }

    /// <summary>Handles a client's request.</summary>
    internal async Task GetAsync(HttpContext http, MirroredRepository what, RegistryRoute route)
    {
        if (await TryKeptAsync(http, what, route))
            return;

        // A node that fetches a repository decides what its tags mean. Any node may still fetch for its own clients.
        var table = parts.Table() ?? new();
        var nodes = table.Nodes.Where(n => (n.Up || n.Id == parts.Self) && table.Trusts(n)).ToDictionary(n => n.Id);
        foreach (var node in BlobReplicationPlan.Rank(what.Local, nodes.Keys).Append(parts.Self))
        {
            if (node == parts.Self)
            {
                await RespondAsync(http, what, route);
                return;
            }

            try
            {
                using var response = await parts.Peers.MirrorAsync(
                    nodes[node], http.Request.Method, Query(what, route, http.Request), http.Request.Headers.Range, http.RequestAborted);
                await PassAsync(http, response);
                return;
            }
            catch (IOException) when (!http.Response.HasStarted)
            {
                // The next node in the order takes the repository over.
            }
        }
    }

    /// <summary>Handles a client's request that another node has forwarded.</summary>
    internal Task HandlePeerAsync(HttpContext http)
    {
        string Word(string name) => http.Request.Query[name].ToString();
        var mirror = Mirrors.FirstOrDefault(m => m.Registry == Word("registry"))
            ?? throw RegistryFault.Unavailable($"this node does not know yet that {Word("registry")} is mirrored");
        var route = RegistryRoute.Parse($"/v2/{Word("repository")}/{Word("kind")}/{Word("reference")}");
        // A node of 0.15.0 takes no response without it.
        http.Response.Headers[RegistryResponseWriter.VersionHeader] = RegistryResponseWriter.Version;
        return RespondAsync(http, new(mirror, route.Repository), route);
    }

    private static string Query(MirroredRepository what, RegistryRoute route, HttpRequest request)
    {
        var kind = route.Subject switch
        {
            RegistryResource.Blob => "blobs",
            RegistryResource.Referrers => "referrers",
            _ => "manifests",
        };
        var type = Uri.EscapeDataString(request.Query[ManifestHandler.TypeFilter].ToString());
        return $"?registry={what.Mirror.Registry}&repository={what.Path}&kind={kind}&reference={route.Reference}&{ManifestHandler.TypeFilter}={type}";
    }

    /// <summary>
    /// Responds with content that the cluster has. False: it does not, or the other registry has to resolve the tag again.
    /// </summary>
    private async Task<bool> TryKeptAsync(HttpContext http, MirroredRepository what, RegistryRoute route)
    {
        var stop = http.RequestAborted;
        var reader = RegistryCaller.ForRepository(what.Local);
        if (route.Subject == RegistryResource.Blob)
        {
            if ((await parts.Catalog.BlobsAsync(new() { Repository = what.Local, Digests = [route.Reference] }, stop)).Blobs.Count == 0)
                return false;
            await blobs.GetAsync(http, what.Local, route.Reference, reader);
            return true;
        }

        if (route.Subject == RegistryResource.Referrers || !route.Reference.Contains(':')
            || (await parts.Catalog.FindAsync(new() { Repository = what.Local, Reference = route.Reference }, stop)).Manifests.Count == 0)
            return false;
        await manifests.GetAsync(http, what.Local, route.Reference, reader);
        return true;
    }

    private async Task RespondAsync(HttpContext http, MirroredRepository what, RegistryRoute route)
    {
        try
        {
            await (route.Subject switch
            {
                RegistryResource.Blob => SendBlobAsync(http, what, route.Reference),
                RegistryResource.Referrers => SendReferrersAsync(http, what, route.Reference),
                _ => SendManifestAsync(http, what, route.Reference),
            });
        }
        catch (ImageException failure) when (!http.Response.HasStarted)
        {
            if (failure.RetryAfter is { } wait)
                http.Response.Headers.RetryAfter = Math.Ceiling(wait.TotalSeconds).ToString(CultureInfo.InvariantCulture);
            throw failure.Fault switch
            {
                // A private image looks like one that does not exist. The client then asks the registry itself, with its own credentials.
                ImageFault.NotFound or ImageFault.Denied => RegistryFault.NotFound("MANIFEST_UNKNOWN", failure.Message),
                ImageFault.Busy => new RegistryFault(StatusCodes.Status429TooManyRequests, "TOOMANYREQUESTS", failure.Message, failure),
                _ => RegistryFault.Unavailable(failure.Message, failure),
            };
        }
    }

    private async Task SendManifestAsync(HttpContext http, MirroredRepository what, string reference)
    {
        var stop = http.RequestAborted;
        var tag = reference.Contains(':') ? null : reference;
        var reader = RegistryCaller.ForRepository(what.Local);
        var digest = reference;
        if (tag is not null)
        {
            var kept = (await parts.Catalog.FindAsync(new() { Repository = what.Local, Reference = tag }, stop)).Manifests;
            try
            {
                digest = await tagCache.DigestAsync(what, tag, stop);
            }
            catch (ImageException away) when (kept.Count > 0 && IsAway(away))
            {
                parts.Log.MirrorUnavailable($"{what.Local}:{tag}", away.Message);
                digest = kept[0].Digest;
            }

            var known = (await parts.Catalog.FindAsync(new() { Repository = what.Local, Reference = digest }, stop)).Manifests;
            if (known.Count > 0)
            {
                if (kept.Count == 0 || kept[0].Digest != digest)
                    await parts.Catalog.PutAsync(new() { Repository = what.Local, Manifest = known[0], Tags = [tag] }, stop);
                await manifests.GetAsync(http, what.Local, digest, reader);
                return;
            }
        }

        var manifest = await fetches.ManifestAsync(what, digest, tag, stop);
        ManifestHandler.WriteHead(http, manifest.Descriptor.Digest, manifest.Descriptor.MediaType, manifest.Bytes.Length);
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.Body.WriteAsync(manifest.Bytes, stop);
    }

    /// <summary>
    /// Sends the list of the manifests that refer to a manifest. While the other registry is unavailable, it has those that the cluster has
    /// fetched.
    /// </summary>
    private async Task SendReferrersAsync(HttpContext http, MirroredRepository what, string digest)
    {
        var stop = http.RequestAborted;
        try
        {
            var list = await tagCache.ReferrersAsync(what, digest, stop);
            await ManifestHandler.ShowReferrersAsync(http, list.Length == 0 ? [] : [.. RegistryResponseReader.Parse(
                Encoding.UTF8.GetBytes(list), $"the list of signatures of {what.Name(digest).Familiar}",
                RegistryServerJson.ReferrersReply).Manifests]);
        }
        catch (ImageException away) when (IsAway(away))
        {
            if ((await parts.Catalog.FindAsync(new() { Repository = what.Local, Reference = digest, Referrers = true },
                stop)).Manifests.Count == 0)
                throw;
            parts.Log.MirrorUnavailable($"{what.Local}@{digest}", away.Message);
            await manifests.ReferrersAsync(http, what.Local, digest, RegistryCaller.ForRepository(what.Local));
        }
    }

    private static bool IsAway(ImageException failure) =>
        failure.Fault is ImageFault.Unreachable or ImageFault.Busy or ImageFault.Refused;

    private async Task SendBlobAsync(HttpContext http, MirroredRepository what, string digest)
    {
        var coming = await fetches.BlobAsync(what, digest, http.RequestAborted);
        if (HttpMethods.IsHead(http.Request.Method))
        {
            BlobHandler.WriteHead(http, coming.Blob);
            return;
        }

        using var file = await coming.OpenAsync(0, http.RequestAborted);
        if (BlobHandler.WriteHead(http, coming.Blob) is { } range)
            await coming.ReadAsync(file, range.From, range.End, http.Response.Body.WriteAsync, http.RequestAborted);
    }

    private static async Task PassAsync(HttpContext http, HttpResponseMessage response)
    {
        http.Response.StatusCode = (int)response.StatusCode;
        foreach (var name in forwardedHeaders.Where(response.Headers.Contains))
            http.Response.Headers[name] = string.Join(", ", response.Headers.GetValues(name));
        http.Response.ContentType = response.Content.Headers.ContentType?.ToString();
        http.Response.ContentLength = response.Content.Headers.ContentLength;
        if (response.Content.Headers.ContentRange is { } range)
            http.Response.Headers.ContentRange = range.ToString();
        if (!HttpMethods.IsHead(http.Request.Method))
            await response.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
    }
}
