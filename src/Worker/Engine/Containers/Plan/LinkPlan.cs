using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Network;
using PortProtocol = Orchestrator.Runtime.Network.PortProtocol;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>A running container that another one is linked to.</summary>
/// <param name="Address">On the default network.</param>
internal sealed record LinkedContainer(string Alias, StoredContainer Target, string Address)
{
    internal string Hostname => string.IsNullOrEmpty(Target.Config.Hostname) ? Target.Id[..12] : Target.Config.Hostname;
}

/// <summary>
/// Docker's links between containers on the default network, which has no name resolution: the target's names are in the container's
/// <c>/etc/hosts</c>, and its ports and variables in the environment. On other networks a link is only a name
/// (<see cref="EndpointRequest.Links"/>).
/// </summary>
internal static class LinkPlan
{
    private const string Field = "HostConfig.Links";

    /// <summary>A longer chain of containers that each join the next one's network counts as a cycle.</summary>
    private const int MaxDepth = 16;

    /// <summary>
    /// Reads <c>container</c> or <c>container:alias</c>, and the form that inspect shows, <c>/container:/owner/alias</c>. Null: neither.
    /// </summary>
    internal static (string Name, string Alias)? Parse(string text)
    {
        var parts = text.Split(':');
        if (parts.Length > 2 || text.Any(ControlCharacters.Includes) || parts.Any(p => p.Trim('/').Length == 0 || p.Any(char.IsWhiteSpace)))
            return null;
        return (parts[0].TrimStart('/'), parts[^1][(parts[^1].LastIndexOf('/') + 1)..]);
    }

    internal static string Malformed(string text) => $"bad format for links: '{text}': write CONTAINER or CONTAINER:ALIAS";

    /// <summary>The links of a new container. Only containers on the default network have links.</summary>
    internal static IReadOnlyList<StoredLink> Build(HostConfig host, Func<string, ContainerSnapshot?> find, List<Problem> problems)
    {
        void Refuse(int position, string message) => problems.Add(new Problem($"{Field}[{position}]", message));

        var mode = ContainerNetworkPlan.NameOf(host.NetworkMode);
        if (host.Links.Count > 0 && (mode == NamespaceModes.Host || NamespaceModes.ContainerOf(mode) is not null))
        {
            var kind = mode == NamespaceModes.Host ? "host type networking" : "container type network";
            problems.Add(new(Field, $"conflicting options: {kind} can't be used with links. This would result in undefined behavior"));
            return [];
        }

        var links = new List<StoredLink>();
        for (var i = 0; i < host.Links.Count; i++)
        {
            if (Parse(host.Links[i]) is not var (name, alias))
                Refuse(i, Malformed(host.Links[i]));
            else if (mode != ContainerNetworkPlan.DefaultNetwork)
                continue;
            else if (Owner(name, find) is not { } target)
                Refuse(i, $"could not get container for {name}: No such container: {name}");
            else if (target.Container.HostConfig.NetworkMode == NamespaceModes.Host)
                Refuse(i, "conflicting options: host type networking can't be used with links. This would result in undefined behavior");
            else if (!links.Exists(l => l.Alias == alias)) // as in Docker, the first link keeps an alias
                links.Add(new StoredLink(target.Id, alias));
        }

        return links;
    }

    /// <summary>The reason why the container cannot start: one of its links has no usable target.</summary>
    internal static string? StartError(StoredContainer container, Func<string, ContainerSnapshot?> find)
    {
        if (!IsOnDefault(container))
            return null;
        foreach (var (target, alias) in Targets(container, find))
        {
            if (!target.IsRunning)
                return $"Cannot link to a non running container: /{target.Container.Name} AS /{container.Name}/{alias}";
            if (AddressOf(target) is null)
                return $"Cannot link to /{target.Container.Name}, as it does not belong to the default network";
        }

        return null;
    }

    /// <summary>The running containers that this one is linked to.</summary>
    internal static ImmutableArray<LinkedContainer> Running(StoredContainer container, Func<string, ContainerSnapshot?> find) =>
    [
        .. from link in Targets(container, find)
           where link.Target.IsRunning && IsOnDefault(container)
           let address = AddressOf(link.Target)
           where address is not null
           select new LinkedContainer(link.Alias, link.Target.Container, address!),
    ];

    /// <summary>The containers that this one is linked to, whether they run or not, with the TCP and UDP ports that they expose.</summary>
    internal static ImmutableArray<LinkTarget> Reachable(StoredContainer container, Func<string, ContainerSnapshot?> find) =>
    [
        .. Targets(container, find).Select(link => link.Target).DistinctBy(target => target.Id).Select(target => new LinkTarget(
            target.Id, ContainerNetworkPlan.DefaultNetwork,
            [
                .. from port in target.Container.Config.ExposedPorts.Keys.Select(Port)
                   where port is { Number: > 0 and <= ushort.MaxValue, Protocol: "tcp" or "udp" }
                   select new ContainerPort(port.Protocol == "tcp" ? PortProtocol.Tcp : PortProtocol.Udp, port.Number),
            ])),
    ];

    /// <summary>The links as inspect shows them: <c>/target:/container/alias</c>.</summary>
    internal static IReadOnlyList<string> Shown(StoredContainer container, Func<string, ContainerSnapshot?> find) =>
        [.. Targets(container, find).Select(l => $"/{l.Target.Container.Name}:/{container.Name}/{l.Alias}")];

    /// <summary>The further names that a container has through links to it: <c>owner/alias</c>.</summary>
    internal static IEnumerable<string> NamesOf(string id, IReadOnlyList<ContainerSnapshot> all) =>
        all.SelectMany(owner => owner.Container.Links.Where(l => l.ContainerId == id).Select(l => $"{owner.Container.Name}/{l.Alias}"));

    /// <summary>The variables that a container has from the running containers it is linked to.</summary>
    internal static ImmutableArray<string> Variables(StoredContainer container, Func<string, ContainerSnapshot?> find) =>
        [.. Running(container, find).SelectMany(link => Variables(container.Name, link))];

    /// <summary>
    /// The variables that tell a container where its target's ports are, in the order of ports that Docker uses: TCP first.
    /// </summary>
    internal static IEnumerable<string> Variables(string container, LinkedContainer link)
    {
        var prefix = link.Alias.ToUpperInvariant().Replace('-', '_');
        var ports = link.Target.Config.ExposedPorts.Keys.Select(Port).Where(p => p.Number > 0)
            .OrderBy(p => p.Protocol != "tcp").ThenBy(p => p.Protocol, StringComparer.Ordinal).ThenBy(p => p.Number).ToList();
        if (ports.Count > 0)
            yield return $"{prefix}_PORT={Url(ports[0])}";
        for (var i = 0; i < ports.Count; i++)
        {
            var port = ports[i];
            yield return $"{Name(port)}={Url(port)}";
            yield return $"{Name(port)}_ADDR={link.Address}";
            yield return $"{Name(port)}_PORT={port.Number}";
            yield return $"{Name(port)}_PROTO={port.Protocol}";
            if (i > 0 && Follows(ports[i - 1], port))
                continue;
            var last = i;
            while (last + 1 < ports.Count && Follows(ports[last], ports[last + 1]))
                last++;
            if (last == i)
                continue;
            yield return $"{Name(port)}_START={Url(port)}";
            yield return $"{Name(port)}_PORT_START={port.Number}";
            yield return $"{Name(port)}_END={Url(ports[last])}";
            yield return $"{Name(port)}_PORT_END={ports[last].Number}";
        }

        yield return $"{prefix}_NAME=/{container}/{link.Alias}";
        foreach (var variable in link.Target.Config.Env.Where(v => v.Contains('=') && EnvironmentPlan.NameOf(v) is not ("HOME" or "PATH")))
            yield return $"{prefix}_ENV_{variable}";

        string Name((int Number, string Protocol) port) =>
            string.Create(CultureInfo.InvariantCulture, $"{prefix}_PORT_{port.Number}_{port.Protocol.ToUpperInvariant()}");
        string Url((int Number, string Protocol) port) =>
            string.Create(CultureInfo.InvariantCulture, $"{port.Protocol}://{link.Address}:{port.Number}");
        static bool Follows((int Number, string Protocol) one, (int Number, string Protocol) next) =>
            next.Protocol == one.Protocol && next.Number == one.Number + 1;
    }

    private static (int Number, string Protocol) Port(string exposed)
    {
        var parts = exposed.Split('/');
        return (int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0,
            parts.Length > 1 ? parts[1] : "tcp");
    }

    private static IEnumerable<(ContainerSnapshot Target, string Alias)> Targets(
        StoredContainer container, Func<string, ContainerSnapshot?> find) =>
        container.Links.Select(l => (Target: find(l.ContainerId), l.Alias)).Where(l => l.Target is not null)
            .Select(l => (l.Target!, l.Alias));

    /// <summary>The container whose network a container uses: itself, or the one that it has joined.</summary>
    private static ContainerSnapshot? Owner(string reference, Func<string, ContainerSnapshot?> find)
    {
        var found = find(reference);
        for (var step = 0; step < MaxDepth && found is not null
            && NamespaceModes.ContainerOf(found.Container.HostConfig.NetworkMode ?? "") is { } next; step++)
            found = NamespaceModes.Find(found.Container, next, find);
        return found;
    }

    private static bool IsOnDefault(StoredContainer container) =>
        (!container.LeftMode && ContainerNetworkPlan.NameOf(container.HostConfig.NetworkMode) == ContainerNetworkPlan.DefaultNetwork)
        || (container.Networking?.EndpointsConfig.Keys.Any(k => ContainerNetworkPlan.NameOf(k) == ContainerNetworkPlan.DefaultNetwork)
            ?? false);

    private static string? AddressOf(ContainerSnapshot target) =>
        target.State.Endpoints.FirstOrDefault(e => e.NetworkName == ContainerNetworkPlan.DefaultNetwork)?.Address;
}
