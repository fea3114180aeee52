using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>A fake node with its cluster and its host's networks; proposals are recorded and get the outcome that the test sets.</summary>
internal sealed class FakeNode : ISwarmNode, ICluster, IManagers, ITaskLogs, IHostNetworks
{
    internal List<Command> Proposed { get; } = [];
    internal List<Network> HostNetworks { get; } = [];
    internal Dictionary<TaskId, LogRecord[]> Logs { get; } = [];
    internal Channel<StateChange> Changes { get; } = Channel.CreateUnbounded<StateChange>();
    internal Action BeforeRead { get; set; } = () => { };

    /// <summary>Resolves the tags of images; by default no tag is known.</summary>
    internal PinImage Pin { get; set; } = (_, _, _) => Task.FromResult<ResolvedTag?>(null);

    internal LookUpDigest LookUpDigest { get; set; } = OutdatedFinder.LookUpNothingAsync;

    internal ListSnapshots? ListSnapshots { get; set; }

    /// <summary>Applies each proposal; null: proposals only get <see cref="NextOutcome"/>.</summary>
    internal Func<Command, Outcome>? Apply { get; set; }
    internal Outcome NextOutcome { get; set; } = new(7);
    internal bool IsManager { get; set; } = true;

    /// <summary>Whether every call to the cluster fails with an error that nobody expects.</summary>
    internal bool IsBroken { get; set; }

    public ClusterState Current { get; set; } = ClusterState.Empty;

    public RunningManager? Manager =>
        IsManager ? new(Self, this, this, Archive) { Managers = this, Problems = Problems, FindLostImages = FindLostImagesAsync } : null;

    /// <summary>The images that no node has.</summary>
    internal List<string> LostImages { get; } = [];

    internal NodeId Self { get; set; } = new("self");

    internal FakeArchivedLogs Archive { get; } = new();

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    internal ProblemFinder Problems { get => field ??= CreateFinder(); set; }

    internal bool HasLeader { get; set; } = true;

    public IReadOnlyList<NodeCondition> Conditions { get; set; } = [];

    public string NoManagerReason => ClusterAccess.NoManager;

    public ManagersView View { get; set; } = new(new NodeId("self"), new NodeId("self"), []);

    internal List<SwarmJoinRequest> Joins { get; } = [];

    internal Func<ulong, Task> WaitForUserPort { get; set; } = _ => Task.CompletedTask;

    public Task WaitForUserPortAsync(ulong index, CancellationToken stop) => WaitForUserPort(index);

    public Task JoinAsync(SwarmJoinRequest request, CancellationToken stop)
    {
        Joins.Add(request);
        return IsBroken ? throw new InvalidOperationException("broken") : Task.CompletedTask;
    }

    public Task<SwarmRestoreReply> RestoreAsync(SwarmRestoreRequest request, CancellationToken stop) =>
        IsBroken ? throw new InvalidOperationException("broken") : Task.FromResult(new SwarmRestoreReply { NodeId = "self" });

    public Task<TakeoverReply> TakeOverAsync(TakeoverRequest request, CancellationToken stop) =>
        IsBroken ? throw new InvalidOperationException("broken") : Task.FromResult(new TakeoverReply { Addr = "10.0.0.1:2377" });

    public Task UnlockAsync(string key, CancellationToken stop) => IsBroken
        ? throw new InvalidOperationException("broken")
        : key == "SWMKEY-1-right" ? Task.CompletedTask : throw new ApiException(400, "not the key");

    public Task AddAsync(MemberKey member, CancellationToken stop) => throw new ManagersException("not here");

    public Task RemoveAsync(MemberKey member, CancellationToken stop) => throw new ManagersException("not here");

    public Task HandOverAsync(CancellationToken stop) => throw new ManagersException("not here");

    internal ProblemFinder CreateFinder() => new(() => Current, () => View, Time);

    internal ApiRouter Router()
    {
        var router = ApiCall.Router();
        router.Mask = user => ClusterMasks.For(Current).OfUser(user);
        var host = new ClusterApiHost(this, Pin) { LookUpDigest = LookUpDigest, ListSnapshots = ListSnapshots };
        ClusterApi.Map(router, this, host, Time, NullLoggerFactory.Instance);
        return router;
    }

    internal Task<ApiCall> SendAsync(string method, string path, string? body = null) => ApiCall.SendAsync(Router(), method, path, body);

    public Task<Outcome> ProposeAsync(Command command, CancellationToken stop)
    {
        Proposed.Add(command);
        return IsBroken ? throw new InvalidOperationException("broken") : Task.FromResult(Apply?.Invoke(command) ?? NextOutcome);
    }

    public Task<ClusterState> FreshAsync(CancellationToken stop) =>
        IsBroken ? throw new InvalidOperationException("broken")
        : HasLeader ? Task.FromResult(Current)
        : throw new ClusterUnavailableException("no leader");

    public IAsyncEnumerable<StateChange> WatchAsync(CancellationToken stop) => Changes.Reader.ReadAllAsync(stop);

    public async IAsyncEnumerable<LogRecord> ReadAsync(ServiceTask task, LogQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        await Task.Yield();
        BeforeRead();
        foreach (var record in Logs.TryGetValue(task.Id, out var records) ? records : throw new InvalidOperationException("gone"))
            yield return record;
    }

    public Task<NodeId> InitAsync(SwarmInitRequest request, CancellationToken stop) =>
        IsBroken ? throw new InvalidOperationException("broken") : Task.FromResult(new NodeId("made"));

    public Task LeaveAsync(bool force, CancellationToken stop) =>
        IsBroken ? throw new InvalidOperationException("broken") : force ? Task.CompletedTask : throw new ApiException(503, "force it");

    public Task<IReadOnlyList<Network>> ListAsync(CancellationToken stop) => Task.FromResult<IReadOnlyList<Network>>(HostNetworks);

    public Task<IReadOnlyList<Network>> ListExistingAsync(CancellationToken stop) => Task.FromResult<IReadOnlyList<Network>>([]);

    public Task<IReadOnlyDictionary<string, NetworkContainer>> ContainersAsync(NetworkId id, CancellationToken stop) =>
        Task.FromResult<IReadOnlyDictionary<string, NetworkContainer>>(new Dictionary<string, NetworkContainer>());

    public Ipam? FindRequestedIpam(NetworkId id) => HostNetworks.Find(network => network.Id == id)?.Ipam;

    public Task<int?> TunnelMtuAsync(CancellationToken stop) => Task.FromResult<int?>(1450);

    public Task<NetworkId> CreateAsync(NetworkCreateRequest request, CancellationToken stop)
    {
        var network = new Network { Id = new NetworkId(new string('a', 64)), Name = request.Name, Scope = "local", Driver = "bridge" };
        HostNetworks.Add(network);
        return Task.FromResult(network.Id);
    }

    public Task RemoveAsync(NetworkId id, CancellationToken stop)
    {
        HostNetworks.RemoveAll(n => n.Id == id);
        return Task.CompletedTask;
    }

    internal List<string> Rewired { get; } = [];

    public Task ConnectAsync(string network, NetworkConnectRequest request, CancellationToken stop)
    {
        Rewired.Add($"{request.Container} joins {network} as {string.Join(',', request.EndpointConfig?.Aliases ?? [])}");
        return Task.CompletedTask;
    }

    public Task DisconnectAsync(string network, NetworkDisconnectRequest request, CancellationToken stop)
    {
        Rewired.Add($"{request.Container} leaves {network}");
        return Task.CompletedTask;
    }

    private Task<IReadOnlyList<string>> FindLostImagesAsync(IEnumerable<string> images, CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<string>>([.. images.Intersect(LostImages, StringComparer.Ordinal)]);
}

internal static class Cluster
{
    internal static Service Service(string id, string name, ulong replicas = 1, params string[] labels) => new()
    {
        Id = new ServiceId(id),
        Spec = new ServiceSpec
        {
            Name = name,
            Labels = labels.ToDictionary(l => l.Split('=')[0], l => l.Split('=')[1]),
            Mode = new ServiceMode { Replicated = new ReplicatedMode { Replicas = replicas } },
            TaskTemplate = new TaskSpec { ContainerSpec = new ContainerSpec { Image = "hello" } },
        },
        Version = new ObjectVersion(5),
    };

    internal static ServiceTask Task(
        string id, Service service, int slot, TaskState state = TaskState.Running, TaskState desired = TaskState.Running) => new()
    {
        Id = new TaskId(id),
        ServiceId = service.Id,
        ServiceName = service.Spec.Name,
        Slot = slot,
        NodeId = new NodeId("self"),
        Spec = service.Spec.TaskTemplate,
        DesiredState = desired,
        Status = new ServiceTaskStatus { State = state, ContainerStatus = new TaskContainerStatus { ContainerId = "c" + id } },
    };

    internal static ClusterState State(IEnumerable<Service>? services = null, IEnumerable<ServiceTask>? tasks = null,
        IEnumerable<Network>? networks = null) => ClusterState.Empty with
    {
        Services = (services ?? []).Aggregate(ClusterState.Empty.Services, (all, s) => all.SetItem(s.Id, s)),
        Tasks = TaskTable.Empty.SetItems((tasks ?? [])),
        Networks = (networks ?? []).Aggregate(ClusterState.Empty.Networks, (all, n) => all.SetItem(n.Id, n)),
        Swarm = new Swarm { Id = "swarm" },
    };
}
