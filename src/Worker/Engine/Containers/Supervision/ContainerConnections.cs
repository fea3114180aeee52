using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>
/// Connects a container to networks and disconnects it after its creation. A running container changes at once, a stopped one when it
/// starts.
/// </summary>
/// <param name="find">Finds another container of this host.</param>
internal sealed class ContainerConnections(
    ContainerServices services, RecordedContainer recorded, ClusterAddresses addresses, Func<string, ContainerSnapshot?> find)
{
    internal async Task ConnectAsync(string network, EndpointSettings? settings)
    {
        RefuseRemoved();
        var problems = new List<Problem>();
        var (container, state) = (recorded.Container, recorded.State);
        var known = await ContainerNetworks.FindAsync(services, container.Config, [network], state.Attached, CancellationToken.None);
        var joined = ConnectionPlan.Join(container, network, settings, known, problems);
        if (problems.Count > 0 || joined is not var (next, endpoint))
            throw new InvalidContainerException(problems);
        if (CurrentEndpoint(e => e.NetworkId == endpoint.NetworkId) is not null)
            throw new ContainerConflictException(
                $"endpoint with name {container.Name} already exists in network {network}: it is already attached to network {network}");
        await RewireAsync(next, () => JoinAsync(endpoint));
    }

    internal async Task DisconnectAsync(string network)
    {
        RefuseRemoved();
        var problems = new List<Problem>();
        var known = await services.Networks.ListNetworksAsync(CancellationToken.None);
        var next = ConnectionPlan.Leave(recorded.Container, network, known, problems);
        if (problems.Count > 0)
            throw new InvalidContainerException(problems);
        var endpoint = CurrentEndpoint(e => e.NetworkName == network);
        if (next is null && endpoint is null)
            throw new ContainerConflictException($"container {recorded.Id} is not connected to network {network}");
        await RewireAsync(
            next ?? recorded.Container, endpoint is null ? null : () =>
                services.Networks.DisconnectAsync(recorded.Id, endpoint.NetworkId, CancellationToken.None));
        if (ContainerNetworkPlan.Find(network, known) is { } left)
            addresses.Release(left.Id);
    }

    /// <summary>
    /// Records the running container's current networks, publishes the changes as events, and updates the container's <c>/etc/hosts</c>.
    /// </summary>
    internal async Task FollowAsync(Sandbox sandbox)
    {
        var before = recorded.State.Endpoints;
        var now = await ContainerNetworks.DescribeAsync(services.Networks, sandbox);
        recorded.Keep(recorded.State with { Endpoints = now });
        var (gone, come) = (before.Except(now).ToList(), now.Except(before).ToList());
        services.Events.PublishNetworks(recorded.Id, "disconnect", gone);
        services.Events.PublishNetworks(recorded.Id, "connect", come);
        var container = recorded.Container;
        var hostname = SpecPlan.Hostname(container.Id, container.Config, container.HostConfig, services.Facts);
        await ChangeHostsAsync(
            text => HostsFile.Change(
                text, hostname, container.Config.Domainname,
                [.. gone.SelectMany(e => e.Addresses)], [.. come.SelectMany(e => e.Addresses)]));
    }

    /// <summary>Writes the present addresses of linked containers into the running container's <c>/etc/hosts</c>.</summary>
    internal async Task FollowLinksAsync()
    {
        if (recorded.State.Status == ContainerStatus.Running)
            await ChangeHostsAsync(text => HostsFile.Link(text, LinkPlan.Running(recorded.Container, find)));
    }

    /// <exception cref="ContainerNotFoundException">The container has no such link.</exception>
    internal async Task UnlinkAsync(string alias)
    {
        var container = recorded.Container;
        if (container.Links.FirstOrDefault(l => l.Alias == alias) is not { } link)
            throw new ContainerNotFoundException($"{container.Name}/{alias}");
        var target = LinkPlan.Running(container, find).FirstOrDefault(l => l.Alias == alias);
        recorded.Set(container with { Links = [.. container.Links.Where(l => l != link)] });
        await services.Networks.SetLinksAsync(recorded.Id, LinkPlan.Reachable(recorded.Container, find), CancellationToken.None);
        if (recorded.State.Status == ContainerStatus.Running && target is not null)
            await ChangeHostsAsync(text => HostsFile.Unlink(text, alias, target.Hostname));
    }

    private async Task ChangeHostsAsync(Func<string, string> change)
    {
        var path = recorded.Directory.File("hosts");
        try
        {
            // Written in place, because the container has this file mounted. It may also have changed the file.
            await File.WriteAllTextAsync(path, change(await File.ReadAllTextAsync(path)));
        }
        catch (IOException e)
        {
            services.Log.ContainerWorkFailed(e, recorded.Id, "writing addresses into its /etc/hosts");
        }
    }

    private async Task<Sandbox> JoinAsync(EndpointRequest endpoint)
    {
        try
        {
            return await services.Networks.ConnectAsync(recorded.Id, (await addresses.FillAsync([endpoint]))[0], CancellationToken.None);
        }
        catch
        {
            addresses.Release(endpoint.NetworkId);
            throw;
        }
    }

    private StoredEndpoint? CurrentEndpoint(Func<StoredEndpoint, bool> which) =>
        recorded.State.Status == ContainerStatus.Running ? recorded.State.Endpoints.FirstOrDefault(which) : null;

    /// <summary>
    /// Writes the record before it makes the change. If the daemon dies in between, the running container keeps its networks, and its next
    /// start uses the new ones.
    /// </summary>
    private async Task RewireAsync(StoredContainer next, Func<Task<Sandbox>>? change)
    {
        var before = recorded.Container;
        recorded.Set(next);
        if (recorded.State.Status != ContainerStatus.Running)
            recorded.Keep(recorded.State with { Endpoints = [] }); // they belong to the last run
        if (recorded.State.Status != ContainerStatus.Running || change is null)
            return;
        Sandbox sandbox;
        try
        {
            sandbox = await change();
        }
        catch
        {
            recorded.Set(before);
            throw;
        }

        await FollowAsync(sandbox);
    }

    private void RefuseRemoved()
    {
        if (recorded.State.Status is ContainerStatus.Removing or ContainerStatus.Dead)
            throw new ContainerConflictException($"container {recorded.Id} is marked for removal and cannot be connected or disconnected");
    }
}
