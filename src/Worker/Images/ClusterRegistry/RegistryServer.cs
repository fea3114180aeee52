using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.ClusterRegistry.Mirrors;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>The cluster's registry on one node: distribution-spec 1.1, over the content of all nodes.</summary>
public sealed class RegistryServer : IDisposable
{
    /// <summary>
    /// The path at which clients get a bearer token for their name and password. A registry with mirrors also gives one without them, for
    /// mirrored images.
    /// </summary>
    private const string TokenPath = "/v2/token";

    private readonly RegistryDependencies parts;
    private readonly CopyStore content;
    private readonly Uploads uploads;
    private readonly BlobReplicator copies;
    private readonly BlobHandler blobs;
    private readonly UploadHandler sending;
    private readonly ManifestHandler manifests;
    private readonly CatalogHandler names;
    private readonly ReplicationLoop replication;
    private readonly UpstreamTagCache tagCache;
    private readonly MirrorFetcher fetches;
    private readonly MirrorHandler mirrors;

    public RegistryServer(ImageStore images, RegistryDependencies parts)
    {
        this.parts = parts;
        content = new(images.Content, parts.Time);
        uploads = new(content, parts.Time);
        copies = new(content, parts);
        var fresh = new PendingBlobs(parts.Time);
        blobs = new(content, fresh, copies, parts);
        sending = new(uploads, content, fresh, blobs);
        manifests = new(content, fresh, copies, parts);
        names = new(parts);
        tagCache = new(images.Registries, parts.Time);
        fetches = new(images.Registries, content, copies, parts);
        mirrors = new(manifests, blobs, tagCache, fetches, parts);
        replication = new(content, copies, parts, () =>
        {
            uploads.Expire();
            fresh.Expire();
        });
    }

    /// <summary>Copies what this node should keep, deletes what it need not, and fetches images from mirrored registries.</summary>
    public Task ReplicateAsync(CancellationToken stop) => Task.WhenAll(replication.RunAsync(stop), fetches.RunAsync(stop));

    /// <summary>As <see cref="ReplicateAsync"/>, but only once.</summary>
    internal Task TurnAsync(CancellationToken stop) => replication.TurnAsync(stop);

    /// <inheritdoc cref="BlobReplicator.FetchAsync"/>
    internal Task FetchAsync(RegistryBlob blob, CancellationToken stop) => copies.FetchAsync(blob, first: null, stop);

    /// <summary>The status of this node's content.</summary>
    public RegistryNodeStatus Status
    {
        get
        {
            var have = content.Blobs.All().ToList();
            return new() { NodeId = parts.Self, Blobs = have.Count, Size = have.Sum(b => b.Size), Missing = replication.Missing };
        }
    }

    /// <summary>Handles a client's request.</summary>
    /// <param name="isNode">The caller is this node's engine. It needs a token only to push on a node that is not trusted.</param>
    public async Task HandleAsync(HttpContext http, bool isNode)
    {
        RegistryCaller? caller = null;
        await RespondAsync(http, async () =>
        {
            http.Response.Headers[RegistryResponseWriter.VersionHeader] = RegistryResponseWriter.Version;
            if (parts.Table() is not { Spec: not null } table)
                throw RegistryFault.Unavailable("the cluster's registry is off: switch it on with \"orch registry enable\"");
            caller = Authenticate(http, table, isNode);
            if (http.Request.Path.Value == TokenPath)
            {
                var secret = AccessPlan.Secret(http.Request.Headers.Authorization) ?? AccessPlan.GuestToken;
                await http.JsonAsync(new TokenReply { Token = secret }, RegistryJson.TokenReply);
                return;
            }

            var registry = isNode ? http.Request.Host.Value : http.Request.Query["ns"].ToString();
            await CallAsync(http, RegistryRoute.Parse(http.Request.Path.Value ?? ""), caller.Value, registry);
        });

        // Every client asks without credentials first.
        if (http.Response.StatusCode is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden
            && http.Request.Headers.Authorization.Count > 0)
            parts.Audit.Refused(caller?.Name ?? CallAudit.Unknown, CallAudit.FindAddress(http), http.Request.Method, http.Request.Path);
    }

    /// <summary>Handles a request from another node's registry.</summary>
    /// <param name="status">Describes this node.</param>
    public Task HandlePeerAsync(HttpContext http, NodeId caller, Func<RegistryNodeStatus> status) =>
        RespondAsync(http, () => new RegistryPeerHandler(content, copies, mirrors, status).CallAsync(http, caller));

    public void Dispose()
    {
        uploads.Dispose();
        copies.Dispose();
        tagCache.Dispose();
    }

    /// <summary>
    /// The authentication challenge for clients. Docker's registry as a mirror of this one knows tokens only. Docker's daemon asks mirrors
    /// without credentials and would give up if it were offered to send a password.
    /// </summary>
    private static StringValues Challenge(HostString host, string path, bool takesGuests)
    {
        const string Password = "Basic realm=\"the cluster's registry\"";
        var token = $"Bearer realm=\"https://{host}{TokenPath}\",service=\"{host}\"";
        return path == TokenPath ? Password : takesGuests ? token : (string[])[Password, token];
    }

    /// <exception cref="RegistryFault">401: the call lacks a valid token.</exception>
    private RegistryCaller Authenticate(HttpContext http, RegistryTable table, bool isNode)
    {
        if (isNode && (http.Request.Method is "GET" or "HEAD" || table.Trusts(table.Nodes.FirstOrDefault(node => node.Id == parts.Self))))
            return RegistryCaller.Node;
        var (path, proof) = (http.Request.Path.Value ?? "", http.Request.Headers.Authorization.ToString());
        if (AccessPlan.Find(proof, table.Tokens, parts.Time.GetUtcNow()) is { } token)
            return RegistryCaller.ForToken(token, table.Tokens);
        var takesGuests = !isNode && table.Spec!.Mirrors.Count > 0;
        if (takesGuests && (path == TokenPath ? proof.Length == 0 : AccessPlan.Secret(proof) == AccessPlan.GuestToken))
            return RegistryCaller.Guest;
        http.Response.Headers.WWWAuthenticate = Challenge(http.Request.Host, isNode ? TokenPath : path, takesGuests);
        var reason = AccessPlan.Secret(proof)?.StartsWith(UserToken.Prefix, StringComparison.Ordinal) == true && table.Spec!.Strict == true
            ? "a user's token opens the whole cluster, so the registry does not take it: "
            : isNode ? "this node is a worker, so a push needs a token: " : "";
        throw new RegistryFault(StatusCodes.Status401Unauthorized, "UNAUTHORIZED",
            $"{reason}log in with a token from \"orch registry token create\" or \"orch user registry-token\" as the password");
    }

    /// <param name="registry">The registry that the caller would ask if this one were no mirror of it.</param>
    private async Task CallAsync(HttpContext http, RegistryRoute route, RegistryCaller caller, string? registry)
    {
        var reads = http.Request.Method is "GET" or "HEAD";
        if (MirrorPlan.Find(route.Repository, reads ? registry : null,
            parts.Table()?.Spec?.Mirrors ?? []) is { Mirror.Registry: var other })
        {
            if (!reads)
                throw RegistryFault.Denied($"{route.Repository} mirrors {other}: push to another folder");
            if (route.Subject == RegistryResource.Tags && other == registry)
                throw RegistryFault.NotFound("UNSUPPORTED", $"the mirror of {other} has images only: ask {other} itself");
        }

        if (reads && route.Subject is RegistryResource.Manifest or RegistryResource.Blob or RegistryResource.Referrers
            && await mirrors.FindAsync(route.Repository, registry, caller, http.RequestAborted) is { } mirrored)
            await mirrors.GetAsync(http, mirrored, route);
        else
            await OwnAsync(http, route, caller);
    }

    private Task OwnAsync(HttpContext http, RegistryRoute route, RegistryCaller caller) => (route.Subject, http.Request.Method) switch
    {
        (RegistryResource.Base, "GET" or "HEAD") =>
            http.JsonAsync(new Dictionary<string, string>(), ModelJson.Type<Dictionary<string, string>>()),
        (RegistryResource.Catalog, "GET") => names.CatalogAsync(http, caller),
        (RegistryResource.Search, "GET") => names.SearchAsync(http, caller),
        (RegistryResource.Tags, "GET") => names.TagsAsync(http, route.Repository, caller),
        (RegistryResource.Manifest, "GET" or "HEAD") => manifests.GetAsync(http, route.Repository, route.Reference, caller),
        (RegistryResource.Manifest, "PUT") => manifests.PutAsync(http, route.Repository, route.Reference, caller),
        (RegistryResource.Manifest, "DELETE") => manifests.DeleteAsync(http, route.Repository, route.Reference, caller),
        (RegistryResource.Referrers, "GET") => manifests.ReferrersAsync(http, route.Repository, route.Reference, caller),
        (RegistryResource.Blob, "GET" or "HEAD") => blobs.GetAsync(http, route.Repository, route.Reference, caller),
        (RegistryResource.Blob, "DELETE") => blobs.DeleteAsync(http, route.Repository, route.Reference, caller),
        (RegistryResource.Uploads, "POST") => sending.BeginAsync(http, route.Repository, caller),
        (RegistryResource.Upload, _) => sending.CallAsync(http, route.Repository, route.Reference, caller),
        _ => throw new RegistryFault(
            StatusCodes.Status405MethodNotAllowed, "UNSUPPORTED", $"{http.Request.Path} does not take {http.Request.Method}"),
    };

    private async Task RespondAsync(HttpContext http, Func<Task> response)
    {
        try
        {
            await response();
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected.
        }
        catch (Exception failure)
        {
            var fault = failure as RegistryFault ?? Translate(failure);
            if (fault is null)
                parts.Log.CallFailed(failure, http.Request.Method, http.Request.Path);
            if (http.Response.HasStarted)
                http.Abort(); // the client sees that the content is not complete
            else
                await FaultAsync(http, fault ?? new(StatusCodes.Status500InternalServerError, "UNKNOWN", failure.Message, failure));
        }
    }

    private static Task FaultAsync(HttpContext http, RegistryFault fault)
    {
        http.Response.Headers.Remove("Content-Range");
        http.Response.Headers.Remove(RegistryResponseWriter.DigestHeader);
        return http.FaultAsync(fault);
    }

    private static RegistryFault? Translate(Exception failure) => failure switch
    {
        RpcException silent => RegistryFault.Unavailable($"no manager knows the registry's names now: {silent.Detail}", silent),
        BadHttpRequestException bad => new(bad.StatusCode, "SIZE_INVALID", $"the body ended too early or too slowly: {bad.Message}", bad),
        ImageException wrong => RegistryFault.Invalid("DIGEST_INVALID", wrong.Message),
        _ => null,
    };
}
