using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Agent;

/// <summary>The addresses to which the endpoint table sends clients. Only the agent's loop uses this object.</summary>
internal sealed class TableAddresses
{
    private readonly CountedSet all = new(), inDns = new();
    private ImmutableArray<PublishedEndpoint> ports = [];
    private ImmutableArray<NamedEndpoint> names = [];
    private ImmutableArray<VirtualEndpoint> virtualAddresses = [];

    /// <summary>Every address that a published port, a virtual address or a service's name leads to.</summary>
    internal ImmutableHashSet<string> All => all.Members;

    /// <summary>
    /// The addresses that clients get from a look-up of a name that outlives their tasks, such as that of a service with <c>dnsrr</c>.
    /// Without those of <c>tasks.NAME</c>: its clients choose among all tasks.
    /// </summary>
    internal ImmutableHashSet<string> InDns => inDns.Members;

    internal void Follow(EndpointTable table)
    {
        all.Apply(Replace(ref ports, table.Ports), port => port.Backends);
        all.Apply(Replace(ref virtualAddresses, table.VirtualAddresses), address => address.Backends);
        var changedNames = Replace(ref names, table.Names);
        all.Apply(changedNames, OfServiceName);
        inDns.Apply(changedNames, name => TaskNames.IsOwn(name.Name) || TaskNames.IsDefaultHostname(name.Name) ? [] : OfServiceName(name));
    }

    private static IEnumerable<string> OfServiceName(NamedEndpoint name) =>
        name.Name.StartsWith(TaskNames.Prefix, StringComparison.Ordinal) ? [] : name.Addresses;

    private static ListDiff<T> Replace<T>(ref ImmutableArray<T> known, IReadOnlyList<T> entries) where T : class =>
        new(known, known = entries.ToImmutableArray());

    /// <summary>An address is a member while any entry has it.</summary>
    private sealed class CountedSet
    {
        private readonly Dictionary<string, int> counts = new(StringComparer.Ordinal);

        internal ImmutableHashSet<string> Members { get; private set; } = [];

        internal void Apply<T>(ListDiff<T> diff, Func<T, IEnumerable<string>> addresses) where T : class
        {
            foreach (var address in diff.Added.SelectMany(addresses))
            {
                if (CollectionsMarshal.GetValueRefOrAddDefault(counts, address, out _)++ == 0)
                    Members = Members.Add(address);
            }

            foreach (var address in diff.Removed.SelectMany(addresses))
            {
                if (--counts[address] > 0)
                    continue;
                counts.Remove(address);
                Members = Members.Remove(address);
            }
        }
    }
}
