using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Identity;

/// <summary>This node's identity in its cluster. It exists from init or join until leave.</summary>
/// <remarks>
/// Files from before clusters could have several nodes have only the first three properties: such a node is the first manager, on the
/// default port.
/// </remarks>
public sealed record NodeIdentity
{
    public required NodeId NodeId { get; init; }
    public required string ClusterId { get; init; }

    /// <summary>This node's address for other nodes.</summary>
    public required string Address { get; init; }

    /// <summary>The address on which the cluster port listens, <c>address:port</c>.</summary>
    public string ListenAddr { get => field ?? ClusterEndpoints.DefaultListen; init; } = ClusterEndpoints.DefaultListen;

    /// <summary>The cluster port's address for other nodes, <c>host:port</c>.</summary>
    public string ClusterAddr { get => field ?? AddressText.WithPort(Address, ClusterEndpoints.DefaultPort); init; } = null!;

    /// <summary>The address of this node's tunnels, if the operator has set one; empty: <see cref="Address"/>.</summary>
    public string DataPathAddr { get => field ?? ""; init; } = "";

    /// <summary>
    /// The interface that had <see cref="Address"/> first; empty: none had it, as with the address of a router before
    /// this host.
    /// </summary>
    public string AddressLink { get => field ?? ""; init; } = "";

    /// <summary>The same for <see cref="DataPathAddr"/>.</summary>
    public string DataPathLink { get => field ?? ""; init; } = "";

    /// <summary>The last <see cref="Address"/> that was found on an interface of this host.</summary>
    public string? LocalAddress { get; init; }

    /// <summary>This host's own address, if a router translates <see cref="Address"/> to it; null without NAT.</summary>
    public string? BoundAddr { get; init; }

    /// <summary>Whether <c>--advertise-addr</c> has set <see cref="Address"/>. Releases before 0.11.0 did not record it.</summary>
    public bool IsAddressNamed { get; init; }

    /// <summary>The address that <c>--advertise-addr</c> has set, while the host lacks it and the node has another one.</summary>
    public string? NamedAddress { get; init; }

    /// <summary>The <see cref="ClusterAddr"/> before the host's address last changed; null if it never has.</summary>
    public string? FormerAddr { get; init; }

    /// <summary>Whether this node is a worker. Otherwise it is a manager.</summary>
    public bool Worker { get; init; }

    /// <summary>
    /// Whether the manager's log began empty and received the state from a leader. False on the manager that created the cluster.
    /// </summary>
    public bool Joined { get; init; }

    /// <summary>
    /// The manager's member number in Raft. It is drawn when its journal begins empty, written here before it is used, and never used with
    /// another journal. Null on a worker, and on a manager whose journal began before numbers were drawn.
    /// </summary>
    public ulong? Member { get; init; }

    /// <summary>Whether the operator has used <c>--force-new-cluster</c> on this manager, and that is not finished.</summary>
    [JsonPropertyName("BeginsAnew")]
    public bool ForceNewCluster { get; init; }

    /// <summary>The last known managers.</summary>
    public IReadOnlyList<ManagerPeer> Managers { get; init => field = value ?? []; } = [];

    /// <summary>The last known addresses of some other nodes, without ports. A manager may have one of them next.</summary>
    public IReadOnlyList<string> Peers { get; init => field = value ?? []; } = [];

    internal bool KnowsOtherManagers() => !Managers.All(IsSelf);

    /// <summary>The address counts only if the node is not known: this host may have got another manager's former address.</summary>
    internal bool IsSelf(ManagerPeer manager) =>
        manager.NodeId.Value is { Length: > 0 } ? manager.NodeId == NodeId : manager.Address == ClusterAddr;
}

/// <summary>
/// The identity's file, <c>swarm/node.json</c>. It is replaced atomically: as the last file of init and join, and as the first file of a
/// leave or a demotion. So a start knows which other files are left from a change that a crash interrupted, and removes them.
/// </summary>
public sealed class NodeIdentityFile(string dataRoot)
{
    internal string Directory { get; } = Path.Combine(dataRoot, "swarm");

    internal string Certificates => Path.Combine(Directory, "certificates");

    private string FilePath => Path.Combine(Directory, "node.json");

    public NodeIdentity? Read()
    {
        if (!File.Exists(FilePath))
            return null;
        try
        {
            return NodeIdentityJson.NodeIdentity.Read(File.ReadAllBytes(FilePath))
                is { ClusterId: not null, Address: not null, NodeId.Value.Length: > 0 } identity
                    ? identity
                    : throw new JsonException("NodeId, ClusterId or Address is missing");
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new DaemonException($"{FilePath} cannot be read: {e.Message}", e);
        }
    }

    internal void Write(NodeIdentity identity)
    {
        System.IO.Directory.CreateDirectory(Directory);
        AtomicFile.Replace(FilePath, NodeIdentityJson.NodeIdentity.Write(identity));
        FileOps.SyncDirectory(Directory); // a manager's number must not be lost once other managers know it
    }

    /// <summary>Deletes the directory, the identity first: after a crash in between, this node is in no cluster.</summary>
    internal void Delete()
    {
        if (!System.IO.Directory.Exists(Directory))
            return;
        File.Delete(FilePath);
        System.IO.Directory.Delete(Directory, recursive: true);
    }
}

[JsonTypes(typeof(NodeIdentity), Options = JsonOptions.Indent)]
internal static partial class NodeIdentityJson;
