using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.ClusterRegistry.Mirrors;

/// <summary>
/// Handles requests for images of mirrored registries. One node fetches a repository, however many ask, and the others forward the requests
/// to it.
/// </summary>
internal sealed class MirrorCalls(ManifestCalls manifests, BlobCalls blobs, MirrorNews news, MirrorFetches fetches, RegistryParts parts)
{
    /// <summary>The path of these calls between nodes.</summary>
    internal const string Path = "/registry/mirror";

    /// <summary>The response headers that are forwarded.</summary>
    private static readonly string[] passed = [RegistryAnswer.DigestHeader, "Accept-Ranges", "Retry-After", "ETag",
        RegistryAnswer.FilterHeader];

    private IReadOnlyList<RegistryMirror> Mirrors => parts.Table()?.Spec?.Mirrors ?? [];

    /// <summary>The mirrored repository that a call to read an image is about; null: it is about the cluster's own.</summary>
    /// <param name="registry">The registry that the caller would ask without the mirror; null: it did not say.</param>
    internal async Task<Mirrored?> FindAsync(string repository, string? registry, RegistryCaller caller, CancellationToken stop)
    {
        if (MirrorPlan.Find(repository, registry, Mirrors) is { } named)
            return named;
        return MirrorPlan.OfHub(repository, Mirrors) is { } hub
            && (caller.IsGuest || !(await parts.Book.NamesAsync(new() { Repository = repository, Most = 1 }, stop)).Found)
                ? hub
                : null;
    }

    /// <summary>Handles a client's request.</summary>
    internal async Task GetAsync(HttpContext http, Mirrored what, RegistryRoute route)
    {
        if (await TryKeptAsync(http, what, route))
            return;
        var nodes = (parts.Table()?.Nodes ?? []).Where(n => n.Up || n.Id == parts.Self).ToDictionary(n => n.Id);
        foreach (var node in KeepPlan.Rank(what.Local, nodes.Keys))
        {
            if (node == parts.Self)
            {
                await AnswerAsync(http, what, route);
                return;
            }

            try
            {
                using var answer = await parts.Peers.MirrorAsync(
                    nodes[node], http.Request.Method, Query(what, route, http.Request), http.Request.Headers.Range, http.RequestAborted);
                await PassAsync(http, answer);
                return;
            }
            catch (IOException) when (!http.Response.HasStarted)
            {
                // The next node in the order takes the repository over.
            }
        }
    }

    /// <summary>Handles a client's request that another node has forwarded.</summary>
    internal Task AnswerPeerAsync(HttpContext http)
    {
        string Word(string name) => http.Request.Query[name].ToString();
        var mirror = Mirrors.FirstOrDefault(m => m.Registry == Word("registry"))
            ?? throw RegistryFault.Unavailable($"this node does not know yet that {Word("registry")} is mirrored");
        var route = RegistryRoute.Of($"/v2/{Word("repository")}/{Word("kind")}/{Word("reference")}");
        http.Response.Headers[RegistryAnswer.VersionHeader] = RegistryAnswer.Version; // a node of an older release does not send it
        return AnswerAsync(http, new(mirror, route.Repository), route);
    }

    private static string Query(Mirrored what, RegistryRoute route, HttpRequest request)
    {
        var kind = route.Subject switch
        {
            RegistrySubject.Blob => "blobs",
            RegistrySubject.Referrers => "referrers",
            _ => "manifests",
        };
        var type = Uri.EscapeDataString(request.Query[ManifestCalls.TypeFilter].ToString());
        return $"?registry={what.Mirror.Registry}&repository={what.Path}&kind={kind}&reference={route.Reference}&{ManifestCalls.TypeFilter}={type}";
    }

    /// <summary>
    /// Responds with content that the cluster has. False: it does not, or the other registry has to resolve the tag again.
    /// </summary>
    private async Task<bool> TryKeptAsync(HttpContext http, Mirrored what, RegistryRoute route)
    {
        var stop = http.RequestAborted;
        var reader = RegistryCaller.Of(what.Local);
        if (route.Subject == RegistrySubject.Blob)
        {
            if ((await parts.Book.BlobsAsync(new() { Repository = what.Local, Digests = [route.Reference] }, stop)).Blobs.Count == 0)
                return false;
            await blobs.GetAsync(http, what.Local, route.Reference, reader);
            return true;
        }

        if (route.Subject == RegistrySubject.Referrers || !route.Reference.Contains(':')
            || (await parts.Book.FindAsync(new() { Repository = what.Local, Reference = route.Reference }, stop)).Manifests.Count == 0)
            return false;
        await manifests.GetAsync(http, what.Local, route.Reference, reader);
        return true;
    }

    private async Task AnswerAsync(HttpContext http, Mirrored what, RegistryRoute route)
    {
        try
        {
            await (route.Subject switch
            {
                RegistrySubject.Blob => SendBlobAsync(http, what, route.Reference),
                RegistrySubject.Referrers => SendReferrersAsync(http, what, route.Reference),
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

    private async Task SendManifestAsync(HttpContext http, Mirrored what, string reference)
    {
        var stop = http.RequestAborted;
        var tag = reference.Contains(':') ? null : reference;
        var reader = RegistryCaller.Of(what.Local);
        var digest = reference;
        if (tag is not null)
        {
            var kept = (await parts.Book.FindAsync(new() { Repository = what.Local, Reference = tag }, stop)).Manifests;
            try
            {
                digest = await news.DigestAsync(what, tag, stop);
            }
            catch (ImageException away) when (kept.Count > 0 && IsAway(away))
            {
                parts.Log.MirrorAway($"{what.Local}:{tag}", away.Message);
                digest = kept[0].Digest;
            }

            var known = (await parts.Book.FindAsync(new() { Repository = what.Local, Reference = digest }, stop)).Manifests;
            if (known.Count > 0)
            {
                if (kept.Count == 0 || kept[0].Digest != digest)
                    await parts.Book.PutAsync(new() { Repository = what.Local, Manifest = known[0], Tags = [tag] }, stop);
                await manifests.GetAsync(http, what.Local, digest, reader);
                return;
            }
        }

        var manifest = await fetches.ManifestAsync(what, digest, tag, stop);
        ManifestCalls.WriteHead(http, manifest.Descriptor.Digest, manifest.Descriptor.MediaType, manifest.Bytes.Length);
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.Body.WriteAsync(manifest.Bytes, stop);
    }

    /// <summary>
    /// Sends the list of the manifests that refer to a manifest. While the other registry is unavailable, it has those that the cluster has
    /// fetched.
    /// </summary>
    private async Task SendReferrersAsync(HttpContext http, Mirrored what, string digest)
    {
        var stop = http.RequestAborted;
        try
        {
            var list = await news.ReferrersAsync(what, digest, stop);
            await ManifestCalls.ShowReferrersAsync(http, list.Length == 0 ? [] : [.. RegistryAnswers.Parse(
                Encoding.UTF8.GetBytes(list), $"the list of signatures of {what.Name(digest).Familiar}",
                ServedJson.Default.ReferrersReply).Manifests]);
        }
        catch (ImageException away) when (IsAway(away))
        {
            if ((await parts.Book.FindAsync(new() { Repository = what.Local, Reference = digest, Referrers = true },
                stop)).Manifests.Count == 0)
                throw;
            parts.Log.MirrorAway($"{what.Local}@{digest}", away.Message);
            await manifests.ReferrersAsync(http, what.Local, digest, RegistryCaller.Of(what.Local));
        }
    }

    private static bool IsAway(ImageException failure) =>
        failure.Fault is ImageFault.Unreachable or ImageFault.Busy or ImageFault.Refused;

    private async Task SendBlobAsync(HttpContext http, Mirrored what, string digest)
    {
        var coming = await fetches.BlobAsync(what, digest, http.RequestAborted);
        if (HttpMethods.IsHead(http.Request.Method))
        {
            BlobCalls.WriteHead(http, coming.Blob);
            return;
        }

        using var file = await coming.OpenAsync(0, http.RequestAborted);
        if (BlobCalls.WriteHead(http, coming.Blob) is { } range)
            await coming.ReadAsync(file, range.From, range.End, http.Response.Body.WriteAsync, http.RequestAborted);
    }

    private static async Task PassAsync(HttpContext http, HttpResponseMessage answer)
    {
        http.Response.StatusCode = (int)answer.StatusCode;
        foreach (var name in passed.Where(answer.Headers.Contains))
            http.Response.Headers[name] = string.Join(", ", answer.Headers.GetValues(name));
        http.Response.ContentType = answer.Content.Headers.ContentType?.ToString();
        http.Response.ContentLength = answer.Content.Headers.ContentLength;
        if (answer.Content.Headers.ContentRange is { } range)
            http.Response.Headers.ContentRange = range.ToString();
        if (!HttpMethods.IsHead(http.Request.Method))
            await answer.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
    }
}
