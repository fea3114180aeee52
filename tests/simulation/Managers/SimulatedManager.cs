using System.Buffers.Binary;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Node;
using Orchestrator.Manager.Roles;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>One run of a manager: from its start to its crash.</summary>
internal sealed record ManagerInstance(
    SimulatedProcess Process, ManagerHost Host, ManagerJournal Journal, SimulatedPeerNetwork Peers, Task Starting)
{
    /// <summary>The newest state seen of it.</summary>
    internal ClusterState Seen { get; set; } = ClusterState.Empty;

    /// <summary>Its request for admission.</summary>
    internal Task AdmissionRequest { get; set; } = Task.CompletedTask;

    /// <summary>The last time that it was seen leading, in the world's time.</summary>
    internal long LedAt { get; set; } = long.MinValue;
}

/// <summary>A host with a manager on it: its disk and its clock outlive the process.</summary>
internal sealed class SimulatedManager
{
    private readonly World world;
    private readonly SeededRandom random;
    private readonly SeededRandom ownRandom;

    internal SimulatedManager(int number, World world, SeededRandom random)
    {
        Number = number;
        this.world = world;
        this.random = random;
        ownRandom = new((ulong)number);
        Node = new($"m{number + 1}");
        Peer = new(MemberNumber.Draw(Fill));
        Skew = new(world.Time);
    }

    /// <summary>From zero; its name counts from one.</summary>
    internal int Number { get; }

    internal NodeId Node { get; }

    /// <summary>Its number: another one for every journal that it begins with.</summary>
    internal PeerId Peer { get; private set; }

    /// <summary>The numbers that it had before, with the disks that are gone: Raft counts them as voters that are down.</summary>
    internal Dictionary<PeerId, ManagerDisk> Former { get; } = [];

    internal bool Is(PeerId peer) => peer == Peer || Former.ContainsKey(peer);

    /// <summary>It lost its disk: from then on it asks to be taken in by itself, whenever it is started.</summary>
    internal bool RequestsAdmission { get; set; }

    internal ManagerDisk Disk { get; private set; } = new();

    /// <summary>The disk that goes with a number.</summary>
    internal ManagerDisk? DiskOf(PeerId peer) => peer == Peer ? Disk : Former.GetValueOrDefault(peer);

    internal HostClockSkew Skew { get; }

    /// <summary>Null while it is down.</summary>
    internal ManagerInstance? Instance { get; private set; }

    /// <summary>Its gossip member; null: it has none at the moment.</summary>
    internal SimulatedGossip? Gossip { get; set; }

    /// <summary>It was put out of the cluster: it starts with an empty disk when it is taken in again.</summary>
    internal bool IsRemoved { get; set; }

    /// <summary>Every entry that it was ever asked to write and that no later one replaced, synced or not.</summary>
    internal Dictionary<ulong, Entry> Log { get; } = [];

    internal KeyCheck Keys { get; } = new();

    internal void Start(
        IEnumerable<PeerId> voters, ScriptSettings settings, Func<NodeId, SimulatedManager?> find, ControlCaller leader,
        SimulatedNetwork network, Oracle oracle)
    {
        var process = new SimulatedProcess(world);
        var journal = new ManagerJournal(
            Disk, world.Time, new(random.Next()), write => oracle.Asked(this, write), meta => oracle.Installed(this, meta));
        var peers = new SimulatedPeerNetwork(network, this, process, find, oracle.Sent);
        var options = new ManagerOptions
        {
            NodeId = Node,
            Member = Peer.Value,
            Address = () => Node.Value,
            DataRoot = "/nowhere",
            Logs = NullLoggerFactory.Instance,
            Time = new SkewedTime(world.Time, Skew, process),
            Random = Fill,
            Step = FaultyStep.For(settings),
            BeforeSleep = Keys.BeforeSleep,
            Release = "0.11.0",
            Gossip = incarnation => SimulatedGossip.Begin(incarnation, this, process, find, network, ownRandom),
        };
        var voter = new RaftNodeOptions
        {
            Self = Peer,
            Voters = [.. voters],
            SnapshotEntries = (ulong)settings.SnapshotEntries,
            KeepEntries = (ulong)settings.KeepEntries,
            EntriesPerTurn = 1 + settings.KeepEntries,
            Raft = new() { ChunkBytes = 1000 + (100 * settings.KeepEntries) },
        };
        var host = new ManagerHost(options, journal, peers, voter);
        var starting = new TaskCompletionSource();
        var incarnation = Instance = new(process, host, journal, peers, starting.Task);
        var admission = RequestsAdmission
            ? new Admission(() => Request, (Cluster)host.Cluster, host.Managers, leader, new(options.Time, NullLogger.Instance))
            {
                Renew = options.Renew,
            }
            : null;
        process.Run(() => _ = StartAsync(host, starting));
        process.Run(() => incarnation.AdmissionRequest = admission?.RunAsync(CancellationToken.None) ?? Task.CompletedTask);
    }

    /// <summary>Its admission request.</summary>
    internal AdmitRequest Request => new() { NodeId = Node, Member = Peer.Value, Address = Node.Value };

    private static async Task StartAsync(ManagerHost host, TaskCompletionSource starting)
    {
        try
        {
            await host.StartAsync(CancellationToken.None);
            starting.TrySetResult();
        }
        catch (Exception failure)
        {
            starting.TrySetException(failure);
        }
    }

    /// <summary>Its voters are the members that a leader names.</summary>
    internal bool WasWiped { get; private set; }

    internal void Wipe()
    {
        Former.Add(Peer, Disk);
        Disk = new() { Slowness = Disk.Slowness };
        Log.Clear();
        Peer = new(MemberNumber.Draw(Fill));
        (WasWiped, IsRemoved) = (true, false);
    }

    internal void Crash()
    {
        if (Instance is not { } incarnation)
            return;
        Instance = null;
        Gossip = null;
        incarnation.Process.Kill();
        incarnation.Journal.Crash();
        foreach (var index in Log.Keys.Where(i => !Disk.Holds(i, Log[i].Term)).ToList())
            Log.Remove(index);
    }

    private void Fill(Span<byte> bytes)
    {
        Span<byte> number = stackalloc byte[8];
        for (var i = 0; i < bytes.Length; i++)
        {
            if (i % 8 == 0)
                BinaryPrimitives.WriteUInt64BigEndian(number, random.Next());
            bytes[i] = number[i % 8];
        }
    }
}
