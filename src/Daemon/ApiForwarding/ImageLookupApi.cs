using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>
/// <c>GET /orch/images/{name}/lookup</c>. A manager tries the caller's login, then the stored login of each <c>service</c>, and then none.
/// With <c>nodes=1</c>, it asks the other nodes about an image that it has not found.
/// </summary>
internal sealed class ImageLookupApi(ISwarmNode node, Func<RemoteEngineClient?> engines, ImageStore images, TimeProvider time)
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The route at which each node responds for itself. It asks the registry only with <c>registry=1</c>.</summary>
    internal static void MapNode(ApiRouter router, ImageStore images) =>
        router.Map("GET", ImageLookup.NodeRoute, Permission.Admin, async request =>
        {
            var name = request.Query("name") ?? throw new ApiException(400, "query parameter 'name' is required");
            await request.ReplyAsync(request.Flag("registry")
                ? await images.LookUpAsync(name, RegistryAuth.Anonymous, known: null, request.Stop)
                : images.LookUpLocally(name));
        });

    internal void Map(ApiRouter router) => router.Map("GET", "/orch/images/{name*}/lookup", Permission.Build, async request =>
    {
        var name = request.Argument("name");
        ApiUser.Demand(request.Deployer?.RefuseImageUse(name));
        var lookup = await LookUpAsync(request, name);
        var asksNodes = !lookup.IsFound && request.Flag("nodes");
        await request.ReplyAsync(asksNodes ? lookup with { IsOnNodes = await IsOnNodesAsync(name, lookup, request.Stop) } : lookup);
    });

    /// <summary>The failure with the caller's own login is the one that the caller can correct.</summary>
    private async Task<ImageLookup> LookUpAsync(ApiRequest request, string name)
    {
        var (own, known) = (request.RegistryCredentials(), request.Query("known"));
        var first = await images.LookUpAsync(name, own, known, request.Stop);
        if (first.Outcome is ImageLookupOutcome.Found or ImageLookupOutcome.Unavailable)
            return first;
        var isLoginRefused = first.Outcome == ImageLookupOutcome.Refused && !own.IsEmpty;
        var stored = node.Manager is { Cluster.Current: var state }
            ? LookupLogins.List(state, request.Queries("service"), name, request.Deployer?.Spec)
            : [];
        foreach (var login in isLoginRefused ? stored.Append(RegistryAuth.Anonymous) : stored)
        {
            if (await images.LookUpAsync(name, login, known, request.Stop) is { IsFound: true } found)
                return found with { Error = isLoginRefused ? first.Error : null };
        }

        return first;
    }

    /// <summary>The nodes ask the registry only if it was silent, because it may be in a network that only they are in.</summary>
    private async Task<bool> IsOnNodesAsync(string name, ImageLookup failed, CancellationToken stop)
    {
        if (node.Manager is not { Cluster.Current: var state, Self: var self } || engines() is not { } proxy)
            return false;
        var path = $"{ImageLookup.NodeRoute}?name={Uri.EscapeDataString(name)}{(failed.IsSilent ? "&registry=1" : "")}";
        var others = state.Nodes.Values.Where(other => other.Id != self && other.Status.State != NodeState.Down);
        return await new NodeFanOut(NodeTimeout, time).FindAsync(others, HasAsync, stop) is not null;

        async Task<bool> HasAsync(Node asked, CancellationToken ends)
        {
            var theirs = (await proxy.AskAsync(state, asked.Id, HttpMethod.Get, path, body: null, ends)).Read<ImageLookup>();

            // The node asks without a login, so a refusal shows that it reaches the registry.
            return theirs.IsLocal || (failed.IsSilent && theirs.Outcome is ImageLookupOutcome.Found or ImageLookupOutcome.Refused);
        }
    }
}
