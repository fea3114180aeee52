using System.Collections.Immutable;

namespace Orchestrator.Worker.Network;

/// <summary>A name of a task's service that leads to the task's own address on the network, when the task itself looks it up.</summary>
public sealed record OwnName(string NetworkId, string Name)
{
    /// <summary>The container's label with such names: <c>NETWORK/NAME</c>, separated by commas.</summary>
    public const string Label = "orch.own-names";

    public static string Format(IEnumerable<OwnName> names) => string.Join(',', names.Select(name => $"{name.NetworkId}/{name.Name}"));

    public static ImmutableArray<OwnName> FromLabels(IReadOnlyDictionary<string, string> labels) =>
    [
        .. from entry in labels.GetValueOrDefault(Label, "").Split(',')
           let parts = entry.Split('/')
           where parts.Length == 2
           select new OwnName(parts[0], parts[1]),
    ];
}
