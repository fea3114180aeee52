using System.Collections.Immutable;
using System.Net;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>
/// The manager's endpoint table in this host's types. Only changed entries are converted again: the others stay the same instances, by
/// which every later step finds the change.
/// </summary>
internal sealed record ConvertedEndpoints
{
    internal static ConvertedEndpoints Empty { get; } = new();

    /// <summary>The invalid addresses in the changed entries. They are skipped, so that one does not cost the whole table.</summary>
    internal ImmutableArray<string> Unreadable { get; private init; } = [];

    private ulong Version { get; init; }

    private ConvertedList<PublishedEndpoint, PublishedPort?> Ports { get; init; } = new([], []);

    private ConvertedList<NamedEndpoint, ServiceName> Names { get; init; } = new([], []);

    private ConvertedList<VirtualEndpoint, VirtualAddress?> Addresses { get; init; } = new([], []);

    internal ConvertedEndpoints After(EndpointTable table)
    {
        var unreadable = new List<string>();
        return new()
        {
            Version = table.Version,
            Ports = Ports.After(table.Ports, Port),
            Names = Names.After(table.Names, name => new(name.NetworkId.Value, name.Name, ReadAll(name.Addresses))),
            Addresses = Addresses.After(
                table.VirtualAddresses, one => Read(one.Address) is { } own ? new(one.NetworkId.Value, own, ReadAll(one.Backends)) : null),
            Unreadable = [.. unreadable.Distinct(StringComparer.Ordinal)],
        };

        PublishedPort? Port(PublishedEndpoint port) => port.HostIp is null ? PortOn(null, port)
            : Read(port.HostIp) is { } own ? PortOn(own, port)
            : null;

        PublishedPort PortOn(IPAddress? hostIp, PublishedEndpoint port) => new()
        {
            ServiceId = port.ServiceId.Value,
            ServiceName = port.ServiceName,
            Protocol = NetworkTables.From(port.Protocol),
            Port = port.PublishedPort,
            TargetPort = port.TargetPort,
            IsInternal = port.IsInternal,
            HostIp = hostIp,
            Backends = [.. ReadAll(port.Backends).Select(address => new Backend(address))],
        };

        ImmutableArray<IPAddress> ReadAll(IEnumerable<string> texts) => [.. texts.Select(Read).OfType<IPAddress>()];

        IPAddress? Read(string text)
        {
            if (AddressText.TryRead(text, out var address))
                return address;
            unreadable.Add(text);
            return null;
        }
    }

    /// <param name="epoch">Added to the version, so that the tables of another cluster count as newer than those of the former one.</param>
    internal ServiceTable ToServiceTable(ulong epoch) => new()
    {
        Version = epoch + Version,
        Ports = Ports.Entries.Any(port => port.UntilVersion is not null) ? JoinTargets() : Ports.Present!,
        Names = Names.Results,
        VirtualAddresses = Addresses.Present!,
    };

    /// <summary>During an update a port has an entry for its present target, and one for each former target.</summary>
    private ImmutableArray<PublishedPort> JoinTargets() =>
    [
        .. from pair in Ports.Entries.Zip(Ports.Results)
           where pair.Second is not null
           group pair by (pair.First.ServiceId, pair.First.PublishedPort, pair.First.Protocol, pair.First.HostIp) into targets
           select Join([.. targets.OrderBy(target => target.First.UntilVersion is not null).Select(target => target.Second!)]),
    ];

    private static PublishedPort Join(List<PublishedPort> targets) => targets.Count == 1 ? targets[0] : targets[0] with
    {
        Backends =
        [
            .. from target in targets
               from backend in target.Backends
               select target.TargetPort == targets[0].TargetPort ? backend : backend with { TargetPort = target.TargetPort },
        ],
    };
}
