using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary><c>/networks</c>: the cluster's networks and this host's own in one list.</summary>
internal sealed class NetworkApi(ClusterAccess access, IHostNetworks host)
{
    private static readonly string[] KnownFilters = ["dangling", "driver", "id", "label", "name", "scope", "type"];

    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/networks", Permission.ReadStack, ListAsync);
        router.Map("POST", "/networks/create", Permission.Deploy, CreateAsync);
        router.Map("POST", "/networks/prune", Permission.Admin, PruneAsync);
        router.Map("GET", "/networks/{id}", Permission.ReadStack, InspectAsync);
        router.Map("DELETE", "/networks/{id}", Permission.Deploy, RemoveAsync);
        router.Map("POST", "/networks/{id}/connect", Permission.Admin, ConnectAsync);
        router.Map("POST", "/networks/{id}/disconnect", Permission.Admin, DisconnectAsync);
    }

    internal static IReadOnlyList<Network> Filter(IEnumerable<Network> networks, ApiFilters filters, Func<Network, bool> isUsed)
    {
        filters.Check("scope", "local", "swarm", "global");
        filters.Check("type", "builtin", "custom");
        var dangling = filters.Boolean("dangling");
        return [.. networks.Where(n =>
            filters.Prefix("id", n.Id.Value)
            && filters.Any("name", name => n.Name.Contains(name, StringComparison.Ordinal))
            && filters.Any("driver", driver => driver == n.Driver)
            && filters.Any("scope", scope => scope == n.Scope)
            && filters.Any("type", type => type == (IsBuiltIn(n) ? "builtin" : "custom"))
            && filters.Labels("label", n.Labels)
            && (dangling is null || dangling == (!IsBuiltIn(n) && !isUsed(n))))];
    }

    /// <summary>Whether a service, a task or a manually attached container uses the network.</summary>
    internal static bool IsUsed(ClusterState state, NetworkId id) =>
        ClusterLookup.VisibleServices(state).Any(s => s.Spec.TaskTemplate.Networks.Concat(s.Spec.Networks).Any(n => n.Target == id.Value))
        || NetworkServices.Tasks(state, id).Any(t => t.Status.State <= TaskState.Running)
        || state.Attachments.Values.Any(a => a.Container.NetworkId == id);

    internal static bool IsBuiltIn(Network network) =>
        network is { Scope: "local", Name: "bridge" or "host" or "none" } || network.Ingress;

    private async Task<IReadOnlyList<Network>> AllAsync(ApiRequest request) => request.Deployer is not null
        ? [.. access.StateFor(request).Networks.Values.Select(ChosenRanges.Shown)]
        : [.. access.StateOrNone?.Networks.Values.Select(ChosenRanges.Shown) ?? await host.ListExistingAsync(request.Stop),
            .. await host.ListAsync(request.Stop)];

    private async Task<Network> FindAsync(ApiRequest request, string? scope)
    {
        var (reference, all) = (request.Argument("id"), await AllAsync(request));
        return ClusterLookup.Network(scope is null or "" ? all : all.Where(n => n.Scope == scope), reference)
            ?? (scope == "swarm" ? PredefinedNetworks.Find(reference) : null)
            // The stock client asks for the swarm's network of this name before it creates a service.
            ?? throw new ApiException(404, scope == "swarm" && all.Any(n => n.Name == reference)
                ? LocalNetworkRefusal.Describe(reference)
                : $"network {reference} not found");
    }

    private async Task ListAsync(ApiRequest request)
    {
        var filters = request.Filters(KnownFilters);
        var used = await UsedAsync(request.Stop);
        await request.ReplyAsync(Filter(await AllAsync(request), filters, n => used(n.Id)));
    }

    private async Task<Func<NetworkId, bool>> UsedAsync(CancellationToken stop)
    {
        var state = access.StateOrNone;
        var onHost = new HashSet<NetworkId>();
        foreach (var network in await host.ListAsync(stop))
        {
            if ((await host.ContainersAsync(network.Id, stop)).Count > 0)
                onHost.Add(network.Id);
        }

        return id => onHost.Contains(id) || (state is not null && IsUsed(state, id));
    }

    private async Task InspectAsync(ApiRequest request)
    {
        var network = await FindAsync(request, request.Query("scope"));
        var here = request.Deployer?.Spec.Owns(network.Labels) == false
            ? new Dictionary<string, NetworkContainer>(StringComparer.Ordinal) // a shared network has the containers of other stacks
            : await host.ContainersAsync(network.Id, request.Stop);
        var state = access.StateOrNone is { } all ? ClusterAccess.Restrict(all, request) : null;
        await request.ReplyAsync(network with
        {
            Containers = state is null ? here : WithAttached(state, network, here),
            Services = state is not null && network.Scope == "swarm" && request.Flag("verbose")
                ? NetworkServices.On(state, network.Id)
                : null,
        });
    }

    /// <summary>
    /// Adds the manually attached containers of other hosts. They prevent the network's removal, and no other command lists them.
    /// </summary>
    private static Dictionary<string, NetworkContainer> WithAttached(
        ClusterState state, Network network, IReadOnlyDictionary<string, NetworkContainer> here)
    {
        var all = here.ToDictionary(StringComparer.Ordinal);
        foreach (var attachment in state.Attachments.Values.Where(a => a.Container.NetworkId == network.Id && a.HasAddress))
        {
            all.TryAdd(attachment.Container.ContainerId, new()
            {
                Name = attachment.Container.Name,
                Ipv4Address = WithPrefix(network, attachment.Given.Address),
                Ipv6Address = WithPrefix(network, attachment.Given.Address6),
            });
        }

        return all;
    }

    private static string WithPrefix(Network network, string? text) => InetAddress.Parse(text) is { } address
        ? network.Ipam.Config.Select(c => IpSubnet.Parse(c.Subnet)).FirstOrDefault(s => s?.Contains(address) == true)?.Format(address) ?? ""
        : "";

    private async Task CreateAsync(ApiRequest request)
    {
        var wanted = await request.BodyAsync<NetworkCreateRequest>();
        if (request.Version.CompareTo(new(1, 47)) < 0)
            wanted = wanted with { EnableIpv4 = null }; // these versions lack the field, so its value is not the user's choice
        var ofCluster = wanted.Driver == "overlay" || wanted.Scope == "swarm";
        if (!ofCluster && request.Deployer is not null)
            throw new ApiException(403, "only an admin can create a network of a host: use the driver overlay");
        // for a cluster's network a missing manager is reported before anything else
        var state = ofCluster ? access.State : access.StateOrNone;
        if (wanted.Name.Length == 0)
            throw new ApiException(400, "a network needs a name", [new Problem("Name", "a network needs a name")]);
        if (PredefinedNetworks.IsReserved(wanted.Name))
            throw new ApiException(403, $"operation is not permitted on predefined {wanted.Name} network");
        if ((state?.Networks.Values.Any(n => n.Name == wanted.Name) ?? false)
            || (await host.ListAsync(request.Stop)).Any(n => n.Name == wanted.Name))
            throw new ApiException(409, $"network with name {wanted.Name} already exists");
        var id = ofCluster ? new NetworkId(ClusterAccess.NewId()) : await host.CreateAsync(wanted, request.Stop);
        List<string> warnings = [];
        if (ofCluster)
        {
            warnings.AddRange(HostRanges.Warn(access.State, wanted));
            await access.ProposeAsync(new CreateNetwork(id, wanted) { At = access.Now }, request);
            warnings.AddRange(await MtuWarning.BuildAsync(host, [wanted], request.Stop));
        }

        await request.ReplyAsync(new NetworkCreateReply { Id = id.Value, Warning = string.Join('\n', warnings) }, 201);
    }

    private async Task ConnectAsync(ApiRequest request)
    {
        var wanted = await request.BodyAsync<NetworkConnectRequest>();
        await host.ConnectAsync(await NameAsync(request), wanted, request.Stop);
        await request.ReplyAsync(200);
    }

    private async Task DisconnectAsync(ApiRequest request)
    {
        var wanted = await request.BodyAsync<NetworkDisconnectRequest>();
        await host.DisconnectAsync(await NameAsync(request), wanted, request.Stop);
        await request.ReplyAsync(200);
    }

    /// <summary>
    /// A worker knows only those of the cluster's networks that exist on it. It passes on any other name, and the managers are asked when
    /// the container connects.
    /// </summary>
    private async Task<string> NameAsync(ApiRequest request) => access.StateOrNone is null
        ? ClusterLookup.Network(await AllAsync(request), request.Argument("id"))?.Name ?? request.Argument("id")
        : (await FindAsync(request, scope: null)).Name;

    private async Task RemoveAsync(ApiRequest request)
    {
        await RemoveAsync(await FindAsync(request, scope: null), request);
        await request.ReplyAsync(204);
    }

    private async Task RemoveAsync(Network network, ApiRequest request)
    {
        if (network.Scope == "swarm")
            await access.ProposeAsync(new RemoveNetwork(network.Id) { At = access.Now }, request);
        else if (IsBuiltIn(network))
            throw new ApiException(403, $"{network.Name} is a pre-defined network and cannot be removed");
        else
            await host.RemoveAsync(network.Id, request.Stop);
    }

    private async Task PruneAsync(ApiRequest request)
    {
        var filters = request.Filters("label", "label!", "until");
        var until = filters["until"] is [var text]
            ? ApiTimes.Parse(text, access.Now) ?? throw new ApiException(400, $"invalid filter 'until={text}'")
            : (DateTimeOffset?)null;
        var used = await UsedAsync(request.Stop);
        var removed = new List<string>();
        foreach (var network in await AllAsync(request))
        {
            var isClusters = network.Scope == "swarm" && access.StateOrNone is null; // a worker cannot remove the cluster's networks
            if (isClusters || IsBuiltIn(network) || used(network.Id) || !filters.Labels("label", network.Labels) || network.Created > until
                || filters["label!"].Any(l => ApiFilters.HasLabel(network.Labels, l)))
            {
                continue;
            }

            await RemoveAsync(network, request);
            removed.Add(network.Name);
        }

        await request.ReplyAsync(new NetworkPruneReply { NetworksDeleted = removed });
    }
}
