using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Networking;

/// <summary>
/// Networks that every node already has and that services may name. A task on one of them gets no address from the cluster.
/// </summary>
public static class PredefinedNetworks
{
    /// <summary>
    /// The network of containers that do not name one. Each node has its own, so containers on other nodes cannot be reached through it.
    /// </summary>
    public const string Bridge = "bridge";

    private static readonly Network[] All =
    [
        new() { Id = new("host"), Name = "host", Driver = "host" },
        new() { Id = new("none"), Name = "none", Driver = "null" },
        new() { Id = new(Bridge), Name = Bridge, Driver = "bridge" },
    ];

    /// <summary>Whether no network can be created with this name: containers use it for a network that is always there.</summary>
    public static bool IsReserved(string name) => name == "default" || Find(name) is not null;

    /// <summary>Finds a network by its name, which is also its id, so that it means the same on every node.</summary>
    public static Network? Find(string name) => All.FirstOrDefault(n => n.Name == name);
}
